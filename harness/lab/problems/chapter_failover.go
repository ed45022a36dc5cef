package problems

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// raftLog holds the term of each entry. It is never empty.
type raftLog []int

func ofOneTerm(length int) raftLog { return make(raftLog, length) }

func (l raftLog) lastTerm() int { return l[len(l)-1] }

func (l raftLog) isAsUpToDateAs(other raftLog) bool {
	return cmp.Or(cmp.Compare(l.lastTerm(), other.lastTerm()), cmp.Compare(len(l), len(other))) >= 0
}

// appendEntries is the message of that name.
type appendEntries struct {
	term, prevIndex, prevTerm int
	entries                   []int
}

// drawMessage returns a message with which a leader sends up to three entries of its log.
func drawMessage(rng *rand.Rand, leader raftLog) appendEntries {
	prev := between(rng, 1, len(leader)-1)
	return appendEntries{leader.lastTerm(), prev, leader[prev-1], leader[prev:min(len(leader), prev+between(rng, 1, 3))]}
}

// accept returns l after a message of the current term, and reports whether the logs matched.
func (l raftLog) accept(m appendEntries) (raftLog, bool) {
	if m.prevIndex > len(l) || l[m.prevIndex-1] != m.prevTerm {
		return l, false
	}
	for i, term := range m.entries {
		if at := m.prevIndex + i; at == len(l) || l[at] != term {
			return slices.Concat(l[:at], m.entries[i:]), true
		}
	}
	return l, true
}

// winners returns the nodes that can win an election in which the nodes in down take no part. All nodes are members.
func winners(logs []raftLog, down nodeSet) []int {
	return winnersByLists(logs, down, func(int) nodeSet { return indexes(len(logs)) })
}

// runRaft plays five short terms, so that the logs that it returns can really occur. It also returns each leader's
// log at the end of its term.
func runRaft(rng *rand.Rand, size int) (logs, leaders []raftLog) {
	logs = slices.Repeat([]raftLog{{1}}, size)
	for term := 1; term <= 5; term++ {
		leader := oneOf(rng, winners(logs, nil)...)
		log := slices.Concat(logs[leader], slices.Repeat([]int{term}, between(rng, 1, 3)))
		logs[leader] = log
		leaders = append(leaders, log)
		for i := range logs {
			if oneIn(rng, 3) {
				logs[i], _ = logs[i].accept(appendEntries{term, 1, 1, log[1:between(rng, 2, len(log))]})
			}
		}
	}
	return logs, leaders
}

// someWinners returns the set of those among n nodes that can win. A number alone may name a node.
func someWinners(found []int, n int) part {
	p := someNodes(each(found, node), nodes(n)).withTicks().named("can win", "winners")
	for i := range n {
		p = p.alias(node(i), strconv.Itoa(i+1))
	}
	return p
}

func electLeader(rng *rand.Rand) (task, bool) {
	logs, _ := runRaft(rng, 7)
	down := rng.Perm(len(logs))[:1]
	var rows table
	for i, log := range logs {
		rows.add("%s\t%s", node(i), strings.Join(numerals(log), " "))
	}
	byLength := each(logs, func(l raftLog) raftLog { return ofOneTerm(len(l)) }) // what a voter sees who compares only lengths
	found := winners(logs, down)
	return task{
		text: []string{
			"Here are the logs of seven nodes of Raft. Each number is the term of one entry.",
			rows.String(),
			node(down[0]) + " is down for good. The others hold an election in term 6. Messages may be lost. Which nodes can win it?",
		},
		key: key{someWinners(found, len(logs))},
	}, !slices.Equal(found, winners(byLength, down))
}

// newCommitIndex returns how far a leader of five nodes may commit. quorumHas is the last entry that three nodes have.
func newCommitIndex(log raftLog, term, commitIndex int, matchIndexes []int) (committed, quorumHas int) {
	quorumHas = slices.Sorted(slices.Values(matchIndexes))[2]
	if quorumHas > commitIndex && log[quorumHas-1] == term {
		return quorumHas, quorumHas
	}
	return commitIndex, quorumHas
}

func advanceCommit(rng *rand.Rand) (task, bool) {
	rows := table{"\tterm\tlog\tcommitIndex\tmatchIndex"}
	var answers []int
	advanced, heldBack := 0, 0
	for _, name := range letters(4) {
		log := raftLog{1}
		for len(log) < 9 {
			log = append(log, log.lastTerm()+oneOf(rng, 0, 0, 1))
		}
		term := log.lastTerm() + oneOf(rng, 0, 0, 0, 1)
		commitIndex := between(rng, 1, 3)
		matchIndexes := several(4, func() int { return between(rng, commitIndex, len(log)) })
		committed, quorumHas := newCommitIndex(log, term, commitIndex, matchIndexes)
		if committed > commitIndex {
			advanced++
		} else if quorumHas > commitIndex {
			heldBack++
		}
		answers = append(answers, committed)
		rows.add("%s\t%d\t%s\t%d\t%s", name, term, strings.Join(numerals(log), " "), commitIndex, strings.Join(numerals(matchIndexes), " "))
	}
	return task{
		text: []string{
			"Each row is the leader of a different cluster of five nodes. Its log shows the term of each entry, beginning with entry 1. " +
				"The last column has the matchIndex of its four followers.",
			rows.String(),
			"Each leader now advances commitIndex as far as Raft's rule allows. For A to D, write its commitIndex afterwards.",
		},
		key: key{perLetter(numerals(answers)).with(digits).named("commitIndex").about("leader")},
	}, advanced >= 2 && heldBack >= 1
}

func beFollower(rng *rand.Rand) (task, bool) {
	logs, leaders := runRaft(rng, 5)
	before := oneOf(rng, logs...)
	log, term := before, before.lastTerm()
	rows := table{"\tterm\tprevLogIndex\tprevLogTerm\tentries"}
	var refused []string
	replaced, keptTail := false, false
	for _, name := range letters(6) {
		m := drawMessage(rng, leaders[oneOf(rng, 3, 4, 4)])
		rows.add("%s\t%d\t%d\t%d\t%s", name, m.term, m.prevIndex, m.prevTerm, strings.Join(numerals(m.entries), " "))
		term = max(term, m.term)
		after, matched := log.accept(m)
		if m.term < term || !matched {
			refused = append(refused, name)
			continue
		}
		replaced = replaced || len(after) < len(log) || !slices.Equal(after[:len(log)], log)
		keptTail = len(after) > m.prevIndex+len(m.entries)
		log = after
	}
	terms := sequence(numerals(log)).with(digits).named("log", "final log", "terms", "entries")
	terms.length = 0 // it is part of the answer
	return task{
		text: []string{
			fmt.Sprintf("A follower is in term %d. The terms of its entries, beginning with entry 1, are %s. It gets these AppendEntries, some of them late:",
				before.lastTerm(), strings.Join(numerals(before), " ")),
			rows.String(),
			"Write the letters of the messages that it refuses. Then write the terms of all entries in its log at the end.",
		},
		key: key{subset(refused, letters(6)).named("refused", "refuses", "refuse", "rejected", "rejects").about("message", "messages"), terms},
	}, before.lastTerm() < 4 && len(refused) >= 1 && len(refused) <= 3 && replaced && keptTail
}
