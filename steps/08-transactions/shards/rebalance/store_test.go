package rebalance_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

var names = []string{"a", "b", "c", "d"}

// store stands in for four groups in tests: it applies entries directly to their maps, without nodes or replication.
type store struct {
	t    testing.TB
	maps map[string]*rebalance.Map
	last map[string]kv.Version // the index of each group's last entry
}

// newStore returns groups that begin at these keys. The remaining groups own no keys.
func newStore(t testing.TB, splitPoints ...string) *store {
	var sm rebalance.ShardMap
	for i, from := range splitPoints {
		sm.Groups = append(sm.Groups, rebalance.Group{Name: names[i], From: from})
	}

	s := &store{t, map[string]*rebalance.Map{}, map[string]kv.Version{}}
	for _, name := range names {
		s.maps[name] = rebalance.NewMap(tree.New())
		require.Equal(t, kv.Done, s.change(name, rebalance.Join{Group: name, ShardMap: sm}.Record()).Status)
	}
	return s
}

func (s *store) change(group string, record []byte) kv.Result {
	s.last[group]++
	defer s.explainPanic(group)
	r, err := s.maps[group].Change(s.last[group], record)
	require.NoError(s.t, err)
	return r
}

func (s *store) apply(group string, c kv.Command) kv.Result {
	s.last[group]++
	defer s.explainPanic(group)
	return s.maps[group].Apply(kv.Entry{Version: s.last[group], Command: c})
}

// explainPanic must be deferred. The tree panics if its version goes backwards, and explainPanic turns that
// into a test failure that points to State.Ahead.
func (s *store) explainPanic(group string) {
	why := recover()
	if why == nil {
		return
	}
	if !strings.Contains(fmt.Sprint(why), "applied after") {
		panic(why)
	}
	s.t.Fatalf("The versions of group %s go back. It had reached version %d, but its entry at index %d gets no higher one; State.Ahead is %d.\n"+
		"A take may only jump forwards, and Ahead must be the sum of all jumps.", group, s.maps[group].Applied(), s.last[group], s.maps[group].State.Ahead)
}

// restart rebuilds a group from its keys alone, as from a snapshot.
func (s *store) restart(group string) {
	s.maps[group] = rebalance.NewMap(s.maps[group].Freeze().Thaw())
}

func (s *store) serversOf(key string) (servers []string) {
	for _, name := range names {
		if s.maps[name].State.Serves(twophase.Write(key)) {
			servers = append(servers, name)
		}
	}
	return servers
}

func (s *store) put(key, value string) kv.Version {
	r := s.apply(s.serversOf(key)[0], kv.Put(key, []byte(value)))
	require.Equal(s.t, kv.Done, r.Status)
	return r.Version
}

// ask is a rebalance.Ask.
func (s *store) ask(g rebalance.Group, withItems bool) (rebalance.Report, error) {
	report := rebalance.Report{State: s.maps[g.Name].State}
	if withItems {
		report.Items = s.maps[g.Name].InTransit()
	}
	return report, nil
}

// send checks a phase and logs it.
func (s *store) send(g rebalance.Group, r rebalance.Request) error {
	e, err := rebalance.Check(s.maps[g.Name].State, r, s.ask)
	if err == nil {
		s.checkAnswer(g.Name, e, kv.Done, "The phase belongs to the latest move. It is due, or has been carried out before.")
	}
	return err
}

// plan plans the next move, carries out some of its phases and returns it.
func (s *store) plan(group, from string, phases ...rebalance.Phase) rebalance.Move {
	sm := s.maps["a"].State.ShardMap
	require.NoError(s.t, s.send(sm.Groups[0], rebalance.Request{Move: sm.Number + 1, Do: rebalance.Plan, Group: group, From: from, At: "here"}))

	m := s.maps["a"].State.Move
	for _, phase := range phases {
		require.NoError(s.t, s.send(m.Where(phase), rebalance.Request{Move: m.Number(), Do: phase}))
	}
	return m
}

// move runs one whole move, and returns it as the first group finally recorded it.
func (s *store) move(group, from string) rebalance.Move {
	require.NoError(s.t, rebalance.Finish(s.plan(group, from), s.send))
	return s.maps["a"].State.Move
}

// checkAnswer applies e at a group. Unless the result is want, it fails the test with a message that begins
// with story.
func (s *store) checkAnswer(group string, e rebalance.Entry, want kv.Status, story string) {
	s.t.Helper()
	if got := s.change(group, e.Record()).Status; got != want {
		s.t.Fatalf("%s\nGroup %s should answer the %s of move %d with %q, but its answer is %q.", story, group, e.Do, e.Move.Number(), want, got)
	}
}
