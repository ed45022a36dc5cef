package problems

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// What a client can see of one try.
const (
	tryRefused   = "connection refused"
	tryTimedOut  = "timeout"
	tryBroke     = "sent, then reset"
	tryDone      = "ok"
	tryConflict  = "conflict"
	tryForgotten = "unknown session"
)

func isInDoubt(try string) bool { return try == tryTimedOut || try == tryBroke }

// outcomeOf returns what a client knows about a conditional put, after its last try.
func outcomeOf(tries []string, hasSession bool) string {
	last := tries[len(tries)-1]
	switch {
	case last == tryDone:
		return "ok"
	case last == tryConflict && hasSession: // the slot's answer holds for every try
		return "fail"
	case slices.ContainsFunc(tries, isInDoubt):
		return "unknown"
	}
	return "fail"
}

func nameOutcomes(rng *rand.Rand) (task, bool) {
	var requests table
	var outcomes []string
	conflictsAfterDoubt := map[bool]bool{}
	for i := range 7 {
		hasSession := oneIn(rng, 2)
		tries := several(between(rng, 1, 2), func() string { return oneOf(rng, tryRefused, tryRefused, tryTimedOut, tryBroke) })
		inDoubt := slices.ContainsFunc(tries, isInDoubt)
		last := oneOf(rng, tryRefused, tryDone, tryConflict, tryConflict)
		if hasSession && inDoubt && oneIn(rng, 4) {
			last = tryForgotten
		}
		if inDoubt && last == tryConflict {
			conflictsAfterDoubt[hasSession] = true
		}
		tries = append(tries, last)
		outcomes = append(outcomes, outcomeOf(tries, hasSession))
		kind := "no session"
		if hasSession {
			kind = "session"
		}
		requests.add("%s\t%s\t%s", letter(i), kind, strings.Join(tries, "; "))
	}
	return task{
		text: []string{
			"Seven clients each send one put, on condition that the key is at the version they read. Others write the same keys. " +
				"Each client retries, with a session or without, and sees the following. Then it stops.",
			requests.String(),
			"What does each client know? For A to G, write ok (its put happened), fail (it did not, and never will) or unknown.",
		},
		key: key{perLetter(outcomes, "ok", "fail", "unknown").alias("ok", "okay").alias("fail", "failed", "fails").about("client")},
	}, len(conflictsAfterDoubt) == 2 && len(asSet(outcomes)) == 3
}

// sessionTable has room for a limited number of sessions.
type sessionTable struct {
	room  int
	slots []slot // the one that was used longest ago comes first
}

type slot struct {
	client string
	number int
}

func (t *sessionTable) open(client string) {
	t.slots = append(t.slots, slot{client: client})
	t.slots = t.slots[max(0, len(t.slots)-t.room):]
}

// admit reports whether a request is carried out.
func (t *sessionTable) admit(client string, number int) bool {
	i := slices.IndexFunc(t.slots, func(s slot) bool { return s.client == client })
	if i < 0 || number <= t.slots[i].number {
		return false
	}
	t.slots = append(slices.Delete(t.slots, i, i+1), slot{client, number})
	return true
}

func beSessionTable(rng *rand.Rand) (task, bool) {
	sessions := sessionTable{room: 2}
	sessions.open("Alice")
	sessions.open("Bob")
	clients := []string{"Alice", "Bob"}
	sent := map[string]int{}
	carolArrives := between(rng, 4, 7)
	var lines, carriedOut []string
	for i := range 12 {
		if i == carolArrives {
			sessions.open("Carol")
			clients = append(clients, "Carol")
			lines = append(lines, "Carol opens a session")
			continue
		}
		client := oneOf(rng, clients...)
		number := max(1, sent[client]+oneOf(rng, -1, 0, 1, 1, 2))
		sent[client] = max(sent[client], number)
		lines = append(lines, fmt.Sprintf("%s, request %d", client, number))
		if sessions.admit(client, number) {
			carriedOut = append(carriedOut, letter(i))
		}
	}
	return task{
		text: []string{
			"A server has room for two sessions. A third evicts the one whose last use is furthest back. A session is used when it is opened, " +
				"and when one of its requests is carried out. Alice opens a session, then Bob does. The network loses, delays and duplicates requests, and this is what arrives:",
			steps(lines),
			"Which of the numbered requests does the server carry out? Write their letters.",
		},
		key: key{subset(carriedOut, letters(len(lines))).withTicks().named("carried out").about("request", "requests")},
	}, len(carriedOut) >= 4 && len(carriedOut) <= 7
}

// endings returns what key x can hold after the log, and then some of the duplicates in any order. 0 means absent.
func endings(log, duplicates []command) (values []int) {
	for _, order := range ordersThat(len(duplicates), func([]int) bool { return true }) {
		s := newStore()
		for _, c := range log {
			s.apply(c)
		}
		values = append(values, s.items["x"].value)
		for _, c := range pick(duplicates, order) {
			s.apply(c)
			values = append(values, s.items["x"].value)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func deliverDuplicates(rng *rand.Rand) (task, bool) {
	s := newStore()
	duplicated := rng.Perm(8)[:4]
	var log []command
	var lines table
	for i, n := range rng.Perm(90)[:8] {
		version := s.items["x"].version
		c := command{key: "x", value: n + 10, ifVersion: oneOf(rng, always, version, version)}
		if version != absent && oneIn(rng, 3) {
			c.value = 0
		}
		s.apply(c)
		log = append(log, c)
		note := ""
		if slices.Contains(duplicated, i) {
			note = "a duplicate is under way"
		}
		lines.add("version %d\t%v\t%s", s.version, c, note)
	}
	duplicates := pick(log, duplicated)
	values := numeralsOr("absent", endings(log, duplicates))
	hasBothConditions := slices.ContainsFunc(duplicates, func(c command) bool { return c.ifVersion == absent }) &&
		slices.ContainsFunc(duplicates, func(c command) bool { return c.ifVersion > 0 })
	return task{
		text: []string{
			"A store without sessions has carried out these writes, and no others. Four of them were sent twice.",
			lines.String(),
			"Now the duplicates arrive: all, some or none of them, in any order. What can x hold in the end? Write every possible value, and absent if it can be absent.",
		},
		key: key{subset(values, []string{"absent"}).with(anyNumbers).withTicks().named("x", "values").about("can be", "can hold")},
	}, hasBothConditions && len(values) >= 2
}
