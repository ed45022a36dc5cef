package sim

import (
	"fmt"
	"slices"
	"strings"
)

// Scenario is a question put to a step in this world.
type Scenario struct {
	Name     string
	Question string
	// Broken names the columns in which a promise is broken, and the checker that
	// must see it. In all others everything must hold.
	Broken  map[string]string
	Fixed   map[string]string // and the columns that mend it
	Why     string            // what it means, in a sentence
	Refuses bool              // it is allowed to be unavailable, where nobody takes the place of a leader
	Stress  bool              // it is not part of the matrix, but for whoever has time
	Judges  []string          // names of promises; see judges
	Elected []string          // and of those that are judged where the nodes elect
	Needs   []string          // what all seeds together must have come across
	Quick   int               // seeds of the quick size, at least: where all is drawn, more seeds see more
	Client  func(*Client)     // what clients do, again and again; if nil, it is drawn

	columns []string
	draw    func(*draft)
}

// judges returns the names of all promises that are judged in a column.
func (s Scenario) judges(column string) []string {
	if systems()[column].elects {
		return slices.Concat(s.Judges, s.Elected)
	}
	return s.Judges
}

// Columns returns the steps that the question is put to.
func (s Scenario) Columns() []string { return s.columns }

// Scenarios returns all of them.
func Scenarios() []Scenario {
	all := slices.Concat(plainScenarios, diskScenarios, leaderScenarios, stageScenarios, costScenarios, everydayScenarios(), transactionScenarios(), stressScenarios)
	columns := Columns()
	for i := range all {
		if all[i].columns == nil {
			all[i].columns = columns
		}
	}
	return all
}

// Find returns the scenario with a name.
func Find(name string) (Scenario, error) {
	var names []string
	for _, s := range Scenarios() {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return Scenario{}, fmt.Errorf("sim: no scenario %q; there are %s", name, strings.Join(names, ", "))
}

// Draw draws the plan of a scenario against a column.
func (s Scenario) Draw(column string, seed uint64) (Plan, error) {
	if !slices.Contains(s.columns, column) {
		return Plan{}, fmt.Errorf("sim: %s is not a question for step %s", s.Name, column)
	}
	d := newDraft(s.Name, column, seed)
	if s.draw != nil { // else nothing goes wrong
		s.draw(d)
	}
	return d.done(), nil
}

// later is where what a person does in steps 05 and 06 is done by the nodes.
var later = map[string]string{"05": "07", "06": "07"}

// everything is what is promised where nothing that was acknowledged may be lost.
var everything = strings.Fields("empty undisturbed linearizability durability versions once session liveness replicas convergence")

// without returns the judges but some.
func without(names ...string) []string {
	return slices.DeleteFunc(slices.Clone(everything), func(s string) bool { return slices.Contains(names, s) })
}

var plainScenarios = []Scenario{
	{
		Name: "baseline", Question: "Nothing goes wrong: is a cluster one store?",
		Judges: everything, draw: func(d *draft) { d.anyAcks(); d.handOver() },
	},
	{
		Name:     "bad-network",
		Question: "Messages are lost, come twice, too late or for a while not at all, and followers are started again: do all come to hold the same?",
		Judges:   everything, Needs: []string{"loss", "batches", "twice", "late", "cut", "flap", "split", "slow-link", "kill", "restarts"},
		draw: func(d *draft) {
			d.anyAcks()
			d.swarm(badLinks, []chance{{kind: Kill, who: follower, most: 3, length: span(50*ms, 2*sec), ops: 20}}, batches)
			d.Batch = d.rng.IntN(2) * (50 + d.rng.IntN(500)) // then it takes many messages to bring all that was missed
		},
	},
	{
		Name: "one-way-split", Refuses: true,
		Question: "Messages get through in one direction, or by one node only: is anything false said?",
		Judges:   everything, Needs: []string{"cut", "deaf", "mute", "bridge"},
		Elected: []string{"peace", "gap"},
		draw:    (*draft).oneWaySplit,
	},
	{
		Name:     "lost-reply",
		Question: "Answers are lost and clients ask again: is everything done once?",
		Judges:   everything, Needs: []string{"replies lost", "requests lost"},
		draw: func(d *draft) { d.Work.Numbered = 100; d.anyAcks(); d.swarm(badClients, badClients) },
	},
	{
		Name:     "lost-reply-and-kill",
		Question: "Answers are lost, nodes are killed, clients ask again, and another: is everything done once?",
		Judges:   everything, Needs: []string{"replies lost", "kill"},
		draw: func(d *draft) { d.Work.Numbered = 100; d.anyAcks(); d.swarm(badClients, kills) },
	},
	{
		Name:     "clock-jumps",
		Question: "Clocks go too fast, too slow or stand still: does it matter?",
		Judges:   everything, Needs: []string{"drift", "freeze"},
		draw: func(d *draft) {
			if d.anyAcks(); d.elects() && d.rng.IntN(2) == 0 {
				d.leases()
				return
			}
			d.swarm(badClocks, badClocks)
		},
	},
	{
		Name:     "follower-reads",
		Question: "Clients read at followers what they have not seen yet: is it what everybody else sees?",
		Broken:   map[string]string{"05": "linearizability", "06": "linearizability"}, Fixed: later,
		Why:    "A follower shows what it has, and the leader may have gone on. Whoever carries along what they have seen is never shown less: that is what a session is promised, and it holds.",
		Judges: append(without("linearizability"), "linearizability at every node"),
		draw:   (*draft).followerReads,
	},
}

// stressScenarios are for whoever has time.
var stressScenarios = []Scenario{
	{
		Name: "follower-paused", Stress: true,
		Question: "One follower stands still for a while: do the others go on, and does it catch up?",
		Judges:   append(without(), "gap"), Needs: []string{"pause"},
		draw: func(d *draft) { d.at(2*sec, Fault{Kind: Pause, Node: follower, For: Span(3 * sec)}) },
	},
	{
		Name: "careless", Stress: true, columns: []string{"05", "06"},
		Question: "Anybody is made the leader at any time, whatever he lacks: do all come to hold the same in the end, and is nobody shown what is not so?",
		Judges:   strings.Fields("empty undisturbed liveness replicas convergence"), Needs: []string{"appointed", "applied tails cut"},
		draw: (*draft).careless,
	},
}

var diskScenarios = []Scenario{
	{
		Name:     "kill-restart",
		Question: "Nodes are killed, in the middle of anything, and started again: is everything still there that was acknowledged?",
		Judges:   everything, Needs: []string{"kill", "restarts"},
		draw: func(d *draft) { d.anyAcks(); d.swarm(badLinks, kills, kills, pauses) },
	},
	{
		Name:     "power-loss",
		Question: "The power goes, at one node or at all, at any moment: is everything still there that was acknowledged?",
		Judges:   everything, Needs: []string{"power", "power-all", "torn tails"},
		draw: func(d *draft) {
			d.anyAcks()
			d.Segment, d.Snapshot, d.Keep = 2<<10, int64(4+d.rng.IntN(16))<<10, 1+d.rng.IntN(20) // there are always files to be published
			d.swarm(badLinks, powers, publishing)
		},
	},
	{
		Name:     "disk-gone",
		Question: "The leader's disk is gone for good, and an operator makes another node the leader: is everything still there that was acknowledged?",
		Judges:   everything, Needs: []string{"disk-gone", "new leaders"},
		draw: (*draft).diskGone,
	},
	{
		Name: "disk-errors", Refuses: true,
		Question: "Disks fail, are full, slow, or another cluster's: is anybody told that something was written which was not?",
		Judges:   everything, Needs: []string{"disk-error", "disk-full", "short-write", "failed-sync", "slow-disk", "ended by the disk"},
		draw: func(d *draft) {
			if d.anyAcks(); d.rng.IntN(4) == 0 {
				d.heldUp()
				return
			}
			d.swarm(badDisks, badDisks, d.wrongDisks())
		},
	},
	{
		Name: "bit-rot", Refuses: true,
		Question: "A bit flips in what was safely written: does the node say so, and does it come back from the others?",
		Judges:   everything, Needs: []string{"rot", "rot-end", "damage refused"},
		draw: (*draft).bitRot,
	},
	{
		Name: "gray-node", Refuses: true,
		Question: "One node is slow, its disk or its links: are the others held up, is anything lost, and what is sent again?",
		Judges:   append(without(), "gap", "pace", "resent"), Needs: []string{"slow-disk", "slow-link", "pause"},
		Elected: []string{"seated"},
		draw:    (*draft).grayNode,
	},
}

const stale = "A leader that does not know that it has been replaced still answers reads, from what it had."

var leaderScenarios = []Scenario{
	{
		Name:     "leader-dies",
		Question: "The leader is gone for good, and nobody does anything: are writes taken again?",
		Broken:   map[string]string{"05": "liveness", "06": "liveness"}, Fixed: later,
		Why:    "Nothing is lost, and nothing is said that is wrong; but nobody takes the place of the leader until a person says who.",
		Judges: everything, Needs: []string{"disk-gone"},
		Elected: []string{"gap"},
		draw:    (*draft).leaderDies,
	},
	{
		Name:     "wrong-promotion",
		Question: "The leader is gone for good, and the operator takes the wrong node for its successor: is everything still there that was acknowledged?",
		Broken:   map[string]string{"05": "durability", "06": "durability"}, Fixed: later,
		Why:    "An acknowledgement meant one disk, and that is gone. Of the others one had more than the other, and nobody compared them.",
		Judges: strings.Fields("empty undisturbed durability liveness replicas convergence"), Needs: []string{"disk-gone", "new leaders"},
		draw: (*draft).wrongPromotion,
	},
	{
		Name:     "leader-paused",
		Question: "The leader stands still, another node takes its place, and it goes on: does it say what is not true any more?",
		Broken:   map[string]string{"05": "linearizability", "06": "linearizability"}, Fixed: later, Why: stale,
		Judges: without("session", "liveness"), Needs: []string{"pause", "new leaders"},
		draw: (*draft).leaderPaused,
	},
	{
		Name:     "split",
		Question: "The network is split, the leader is with the few, and the many get another one: does everybody see the same?",
		Broken:   map[string]string{"05": "linearizability", "06": "linearizability"}, Fixed: later, Why: stale,
		Judges: without("session"), Needs: []string{"split", "new leaders"},
		draw: (*draft).splitOff,
	},
	{
		Name: "rolling-restart", columns: Columns()[2:],
		Question: "One leader after another is asked to let another node lead, and is then started again: does anybody have to wait for long?",
		Judges:   append(without(), "gap"), Needs: []string{"hand-over", "kill", "new leaders"},
		draw: (*draft).rolling,
	},
	{
		Name:     "bad-link",
		Question: "One node does not hear the others, or is not heard, or only now and then: do the others go on, and under the leader that they have, if it is not that one?",
		Judges:   append(without(), "gap", "seated"), Needs: []string{"deaf", "mute", "flap", "cut"},
		columns: Columns()[2:],
		draw:    (*draft).halfLink,
	},
	{
		Name:     "membership-change",
		Question: "Nodes come, go and are replaced, while leaders die and the network is split: does everybody see the same, and is anything lost?",
		Judges:   everything, Needs: []string{"join", "leave", "new leaders", "disk-gone", "split"},
		columns: Columns()[2:],
		draw:    (*draft).reform,
	},
	{
		Name: "reigns", columns: Columns()[2:],
		Question: "Leaders are ended, cut off and replaced as fast as they come, members come and go, and little is asked: is anything lost?",
		Judges:   everything, Needs: []string{"new leaders", "join", "leave", "hand-over", "disk-gone"},
		Quick: 5, draw: (*draft).manyReigns,
	},
	{
		Name:     "everything",
		Question: "All of it at once, while nodes join, and an operator who knows what he does: is anything lost?",
		Judges:   everything, Needs: []string{"tails cut", "torn tails", "ended by the disk", "join"},
		Quick: 3, draw: (*draft).allOfIt,
	},
}
