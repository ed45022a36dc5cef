package sharding

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/internal/judge/parts/script"
)

// This file holds the tests for the reader's own mover. They look at outcomes: after a 200, which group
// serves the shard, and with which keys? The steps that the relay has seen mostly just choose the hint.

// moverModel is a model whose shards are moved by the reader's shard map.
type moverModel struct {
	*model
	relay    *relay
	shardMap *script.Group
}

// startMover starts the groups a, b and c, and a shard map with the given number of nodes.
func startMover(s *script.Script, nodes int) *moverModel {
	names := []string{"a", "b", "c"}
	var started atomic.Pointer[[]*script.Group]
	r := &relay{Script: s}
	routes, err := r.listen(names, func(name string) *script.Group {
		if groups := started.Load(); groups != nil {
			return (*groups)[slices.Index(names, name)]
		}
		return nil
	})
	if err != nil {
		s.Abandon("the judge can listen for your mover's steps (%v)", err)
	}
	all := s.Start(groupSpec("a", 1), groupSpec("b", 1), groupSpec("c", 1), script.Spec{Name: "map", Nodes: nodes, Env: []string{"ROUTES=" + routes}})
	started.Store(&all)
	return &moverModel{model: newModel(s, all[:len(names)]), relay: r, shardMap: all[len(names)]}
}

func moveRequest(shard, to string) script.Request {
	return script.Call("operator", "Move", fmt.Sprintf("move %s to %s", shard, to), map[string]string{"Shard": shard, "To": to}).About(shard)
}

// moveTo asks for a move until it gets 200. Then that group, and no other, must serve the key's last write.
// It writes the key again, so that a parcel of the past is noticed.
func (m *moverModel) moveTo(key string, to *script.Group, hint string) {
	sh := m.shardOf(key)
	explain := func() string { return diagnose(m.relay.passagesOf(sh.name), hint) }
	m.Diagnose(explain, func() {
		m.Expect(m.shardMap, moveRequest(sh.name, to.Name), http.StatusOK)
		sh.owner = to
		m.check(key)
	})
	m.quietly(func() { m.put(key) })
}

// beginMove asks the shard map's leader for a move, once, and does not wait for the answer.
func (m *moverModel) beginMove(running *sync.WaitGroup, shard string, to *script.Group) {
	s, leader := m.Script, m.shardMap.Leader()
	running.Go(func() { s.AskNode(m.shardMap, leader, moveRequest(shard, to.Name), s.Limit()) })
}

func moves(s *script.Script) {
	m := startMover(s, 1)
	a, b, c := m.groups[0], m.groups[1], m.groups[2]
	m.put("tom")
	m.put("über")
	m.moveTo("tom", a, "")
	m.relay.countsSteps.Store(true)
	m.moveTo("tom", b, "")
	m.relay.countsSteps.Store(false)
	dropped := func() bool {
		return slices.ContainsFunc(m.relay.passagesOf("t"), func(p passage) bool { return p.Do == drop && p.group == a.Name && p.status == http.StatusOK })
	}
	if !m.Within(m.Limit(), dropped) {
		m.FailLate(m.Limit(), "Shard t has moved from a to b, but a has taken no drop. It would keep its copy for ever.")
	}
	for _, to := range []*script.Group{b, c, a, b} {
		m.moveTo("tom", to, "")
	}
	m.moveTo("über", c, "")

	m.NewStory()
	m.Suspect("A move only goes forwards, so one that can never end must be refused before it begins.", func() {
		s.ExpectRefusals(m.shardMap, "operator", "Move",
			`{"Shard":"t","To":"d"}`, `{"Shard":"t","To":""}`, `{"Shard":"t"}`, `{"Shard":"t","To":["a"]}`,
			`{"Shard":"tom","To":"a"}`, `{"Shard":"","To":"a"}`, `{"Shard":7,"To":"a"}`, `{"To":"a"}`,
		)
	})
	m.Omit(m.AskNode(b, 1, moveRequest("t", ""), m.Limit()).Line) // b has no ROUTES, so it must write no plan
	m.check("tom")
	m.Restart(m.shardMap)
	m.moveTo("tom", a, "After a restart, the mover must still know where the shard is, and its last move's number. Keep both in the store.")
}

// atEveryMoment moves a new shard to b for each of the six moments. It calls interrupt when the move has come to
// that moment, and then afterwards once the mover has answered or died.
func (m *moverModel) atEveryMoment(keys []string, interrupt func(key string, t *trap), afterwards func(key string, at moment)) {
	for i, at := range everyMoment {
		m.NewStory()
		key := keys[i]
		m.put(key)
		m.AwaitLeader(m.shardMap)
		t := m.relay.setTrap(key[:1], at)
		var running sync.WaitGroup
		m.beginMove(&running, t.shard, m.groups[1])
		if t.await(m.Script) {
			interrupt(key, t)
		}
		running.Wait()
		afterwards(key, at)
	}
}

var (
	someKeys  = []string{"tom", "uma", "vic", "wes", "xia", "yan"}
	otherKeys = []string{"ned", "oli", "pam", "quy", "rob", "sue"}
)

func stepLost(s *script.Script) {
	m := startMover(s, 1)
	askAgain := func(key string, at moment) {
		hint := "Only 200 and 409 settle a step: after anything else, it must be sent again."
		if at == (moment{drop, true}) {
			hint = "A 409 for the freeze says that the move is over. It is not a failure."
		}
		m.moveTo(key, m.groups[1], hint)
		m.moveTo(key, m.groups[2], "")
	}
	m.atEveryMoment(someKeys, func(_ string, t *trap) { t.fate <- lose }, askAgain)
	m.atEveryMoment(otherKeys, func(_ string, t *trap) { t.fate <- sayUnknown }, askAgain)
}

func moverDies(s *script.Script) {
	m := startMover(s, 1)
	a, b, c := m.groups[0], m.groups[1], m.groups[2]
	const hint = "The shard map does not know of the move that was interrupted. Write the plan down before its first step, and never take it back."
	goElsewhere := func(order ...*script.Group) func(string, moment) {
		return func(key string, _ moment) {
			for _, to := range order {
				m.moveTo(key, to, hint)
			}
		}
	}
	m.atEveryMoment(otherKeys, func(_ string, t *trap) { t.fate <- lose }, goElsewhere(a, c, b))
	m.atEveryMoment(someKeys, func(_ string, t *trap) {
		m.Kill(m.shardMap, 1)
		t.fate <- lose
		m.Revive(m.shardMap, 1)
	}, goElsewhere(c, a, b))
}

func moverOvertaken(s *script.Script) {
	const patience = 400 * time.Millisecond // a store may make the second request wait for the first
	m := startMover(s, 1)
	a, b, c := m.groups[0], m.groups[1], m.groups[2]
	const hint = "The slow mover wrote to the shard map after the quick one had. It must change a plan only if nobody else has since it read that plan."
	var overtakers sync.WaitGroup
	m.atEveryMoment(someKeys, func(_ string, t *trap) {
		m.Note("mover", "is held up %s", t.at)
		overtaken := make(chan struct{})
		m.beginMove(&overtakers, t.shard, c)
		go func() {
			overtakers.Wait()
			close(overtaken)
		}()
		select {
		case <-overtaken:
		case <-time.After(patience):
		}
		m.Note("mover", "the first one goes on")
		t.fate <- pass
		<-overtaken
	}, func(key string, _ moment) {
		for _, to := range []*script.Group{b, a, c} {
			m.moveTo(key, to, hint)
		}
	})
}

// checkInstalledOnce fails if two groups have taken the install of one move. Both have then served the shard,
// although a later move may have hidden that.
func (m *moverModel) checkInstalledOnce(shard string) {
	installedAt := map[int]string{}
	for _, p := range m.relay.passagesOf(shard) {
		if p.Do != install || p.status != http.StatusOK {
			continue
		}
		if first := installedAt[p.Move]; first != "" && first != p.group {
			m.Suspect("Two movers each wrote a plan for that move. A mover must change a plan only if nobody else has since it read that plan.", func() {
				m.Fail("Both %s and %s have installed move %d of shard %s. A move must have one destination, or two groups serve the same keys.", first, p.group, p.Move, shard)
			})
		}
		installedAt[p.Move] = p.group
	}
}

// twoMovers slows down the shard map's commits, so that one mover's read and write of a plan lie around another's.
func twoMovers(s *script.Script) {
	const delay, rounds = 15 * time.Millisecond, 3
	m := startMover(s, 3)
	b, c := m.groups[1], m.groups[2]
	for round := range rounds {
		keys := []string{someKeys[2*round], someKeys[2*round+1], otherKeys[2*round], otherKeys[2*round+1]}
		m.NewStory()
		for _, key := range keys {
			m.put(key)
		}
		m.AwaitLeader(m.shardMap)
		m.shardMap.DelayReplies(delay)
		var running sync.WaitGroup
		for _, to := range []*script.Group{b, c, b, c} {
			for _, key := range keys {
				m.beginMove(&running, key[:1], to)
				m.Sleep(time.Duration(round+1) * time.Duration(m.Rand.Int64N(int64(delay/4))))
			}
		}
		running.Wait()
		m.shardMap.DelayReplies(0)

		if round == rounds-1 {
			m.Kill(m.shardMap, m.shardMap.Leader())
		}
		for _, key := range keys {
			m.Focus(key)
			m.checkInstalledOnce(key[:1])
			m.moveTo(key, b, "")
			m.moveTo(key, c, "")
		}
		m.Focus("")
	}
}
