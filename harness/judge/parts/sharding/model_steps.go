package sharding

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"zeyrho/harness/judge/parts/testbed"
)

// The three steps of a move.
const (
	freeze  = "freeze"
	install = "install"
	drop    = "drop"
)

// step is the body of POST /rpc/Step, without its Value.
type step struct {
	Do    string
	Shard string
	Move  int
}

func (st step) String() string { return fmt.Sprintf("%s %s, move %d", st.Do, st.Shard, st.Move) }

// request returns st with a parcel, which may be nil.
func (st step) request(parcel json.RawMessage) testbed.Request {
	args := struct {
		step
		Value json.RawMessage `json:",omitempty"`
	}{st, parcel}
	return testbed.Call("mover", "Step", st.String(), args).About(st.Shard)
}

// freeze begins the next move of a shard, which must not be frozen. If it has a locked key, it stays where it is.
func (m *model) freeze(name string) {
	sh := m.shardOf(name)
	if len(m.lockedKeys(name)) > 0 {
		m.Expect(sh.owner, step{freeze, name, len(sh.moves) + 1}.request(nil), locked)
		return
	}
	sh.moves = append(sh.moves, &move{from: sh.owner})
	sh.last[sh.owner] = step{freeze, name, len(sh.moves)}
	sh.owner = nil
	m.repeat(freeze, name, len(sh.moves))
}

// install brings a frozen shard to a group other than its source.
func (m *model) install(name string, to *testbed.Group) {
	sh := m.shardOf(name)
	sh.moves[len(sh.moves)-1].to = to
	sh.last[to] = step{install, name, len(sh.moves)}
	sh.owner = to
	m.repeat(install, name, len(sh.moves))
}

// installElsewhere ends a shard's move, if it is frozen. which chooses among the groups that are not its source.
func (m *model) installElsewhere(sh *shard, which int) {
	if sh.owner != nil {
		return
	}
	from := slices.Index(m.groups, sh.source())
	to := m.groups[(from+1+which%(len(m.groups)-1))%len(m.groups)]
	if old := sh.last[to]; old.Do == freeze && m.task < taskReplace {
		m.drop(sh.name, old.Move)
	}
	m.install(sh.name, to)
}

// source returns the group that has frozen the shard last.
func (sh *shard) source() *testbed.Group { return sh.moves[len(sh.moves)-1].from }

// drop sends the drop of a move that has been installed. It may be due, repeated or late.
func (m *model) drop(name string, number int) {
	sh := m.shardOf(name)
	if from := sh.moves[number-1].from; sh.last[from] == (step{freeze, name, number}) {
		sh.last[from] = step{drop, name, number}
	}
	m.repeat(drop, name, number)
}

// repeat sends a step that the model has taken. If it is still its group's last, it must get 200. Otherwise
// it is late, and may get 409. As a mover would, the model goes on with the latest parcel that it was given.
func (m *model) repeat(do, name string, number int) {
	sh, st := m.shardOf(name), step{do, name, number}
	mv := sh.moves[number-1]
	g, parcel := mv.from, json.RawMessage(nil)
	if do == install {
		g, parcel = mv.to, mv.parcel
	}
	want := []int{http.StatusOK, http.StatusConflict}
	if sh.last[g] == st {
		want = want[:1]
	} else if len(m.lockedKeys(name)) > 0 {
		want = append(want, locked)
	}
	m.tryFollower(g, st.request(parcel), want)
	if a := m.Expect(g, st.request(parcel), want...); do == freeze && sh.last[g] == st {
		mv.parcel = a.Value
	}
}

// tryFollower sends a step to a node that does not lead, as a mover may. It must not judge the step by its own state.
func (m *model) tryFollower(g *testbed.Group, q testbed.Request, want []int) {
	if g.Nodes == 1 || m.task < taskNumbers { // it may pass the step on, which then arrives twice
		return
	}
	follower := g.Leader()%g.Nodes + 1
	a := m.AskNode(g, follower, q, commitDelay)
	if a.IsDefinite() && !slices.Contains(want, a.Status) {
		m.Fail("%s answered “%s” with %s. Its state may be out of date, so it must answer 503, or as the leader would.", g.NameOf(follower), q.Text, a)
	}
	m.Omit(a.Line)
}

// handOver freezes a shard and installs it at another group. The source keeps its copy.
func (m *model) handOver(name string, to *testbed.Group) {
	m.freeze(name)
	m.install(name, to)
}

// move takes all three steps.
func (m *model) move(name string, to *testbed.Group) {
	m.handOver(name, to)
	m.drop(name, len(m.shardOf(name).moves))
}

// sendUndue sends a step that no right mover would send. It must be refused, with whichever status.
func (m *model) sendUndue(g *testbed.Group, st step, parcel json.RawMessage, why string) {
	if a := m.Ask(g, st.request(parcel)); a.Status < http.StatusBadRequest {
		m.Fail("%s answered “%s” with %s, but %s. Such a phase must get 409, and change nothing.", g.Name, st, a, why)
	}
}
