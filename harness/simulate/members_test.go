package main

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/internal/simulator"
)

const bugOf2015 = "no commit in its own term"

func refusesVotesIf(condition string) edit {
	return edit{"election.go", "\tn.observe(args.Term)\n", "if " + condition + " { return Reply{Term: n.currentTerm} }\nn.observe(args.Term)\n"}
}

// membersBugs holds the classic bugs in changes of the members.
var membersBugs = map[string][]edit{
	"outsiders' disks count":           {{"replication.go", " && slices.Contains(members, p.id)", ""}},
	"outsiders' votes count":           {{"election.go", "!n.isMember(voter)", "false"}},
	"a list counts once applied":       {{"members.go", "index > n.commitIndex;", "false;"}},
	"two nodes at once":                {{"change.go", "distance(n.members(), next) > 1", "false"}},
	"the next change does not wait":    {{"change.go", "!slices.Equal(n.members(), n.committedMembers())", "false"}},
	bugOf2015:                          {{"change.go", "n.log.At(n.commitIndex).Term != n.currentTerm", "false"}},
	"a leaving leader counts itself":   {{"replication.go", "slices.Contains(members, myID)", "true"}},
	"a leaver never stands":            {{"members.go", "isOutside() bool {\n", "isOutside() bool {\nif !n.isMember(myID) { return true }\n"}},
	"no vote for a stranger":           {refusesVotesIf("!n.isMember(args.CandidateID)")},
	"only members vote":                {refusesVotesIf("!n.isMember(myID)")},
	"the list is not in the snapshot":  {snapshotHolds("nil")},
	"the snapshot has the latest list": {snapshotHolds("n.members()")},
	"a list outlives its truncation": {
		{"cached.go", "", `package main

			var cachedList []int

			func noteLists(entries ...Entry) {
				for _, e := range entries {
					if e.Command.Op == "members" {
						cachedList = listIn(e.Command)
					}
				}
			}`},
		{"members.go", "\tfor index := n.log.Last()", "if cachedList != nil { return cachedList }\nfor index := n.log.Last()"},
		{"snapshot.go", "\tn.commitIndex = first.Index\n", "n.commitIndex = first.Index\ncachedList = nil\ncachedList = n.members()\n"},
		{"replication.go", "\tn.waiting[index] = done\n", "n.waiting[index] = done\nnoteLists(n.log.Last())\n"},
		{"replication.go", "\t\t\tbreak\n", "noteLists(args.Entries[i:]...)\nbreak\n"},
	},
	"the check is not under the append's lock": {
		{"replication.go", `cmd.Op == "members"`, "false"},
		{"change.go", "\treturn n.Execute(", `n.mu.Lock()
			status := NotLeader
			if n.role == leader {
				status = n.checkChange(args.Members)
			}
			n.mu.Unlock()
			if status != OK {
				return Result{Status: status}
			}
			return n.Execute(`},
	},
}

func snapshotHolds(list string) edit {
	return edit{"snapshot.go", "entries[0].Snapshot = toJSON(n.store)", "saved := *n.store\nsaved.Members = " + list + "\nentries[0].Snapshot = toJSON(saved)"}
}

// membersDesigns holds our answer, and other right ways to change the members.
var membersDesigns = map[string][]edit{
	"ours": nil,
	"joint consensus": { // a joint list is the old list, 0, and the new list
		{"joint.go", "", `package main

			import "slices"

			var voters []int

			func (n *Node) isEnough(ids []int) bool {
				nodes, yes := 0, 0
				for _, id := range append(slices.Clone(n.members()), 0) {
					if id == 0 {
						if 2*yes <= nodes {
							return false
						}
						nodes, yes = 0, 0
					} else if nodes++; slices.Contains(ids, id) {
						yes++
					}
				}
				return true
			}

			func (n *Node) joint(next []int) []int {
				if now := n.members(); !slices.Contains(now, 0) && !slices.Equal(now, next) {
					return slices.Concat(now, []int{0}, next)
				}
				return next
			}`},
		{"change.go", `return n.Execute(Command{Op: "members", Value: toJSON(args.Members)})`, `cmd := Command{Op: "members", Value: toJSON(args.Members)}
			if r := n.Execute(cmd); r.Status != OK {
				return r
			}
			if r := n.Execute(cmd); r.Status != OK || slices.Contains(listIn(Command{Value: r.Value}), 0) {
				return Result{Status: Unknown}
			}
			return Result{Status: OK}`},
		{"store.go", "s.Members = listIn(cmd)\n\t\treturn Result{Status: OK}", "s.Members = listIn(cmd)\nreturn Result{Status: OK, Value: cmd.Value}"},
		{"change.go", "if distance(n.members(), next) > 1 {", `if i := slices.Index(n.members(), 0); i >= 0 && !slices.Equal(n.members()[i+1:], next) {
				go n.propose(Command{Op: "members", Value: toJSON(n.members()[i+1:])})
				return NotLeader
			}
			if false {`},
		{"replication.go", "\t\t\treturn done\n\t\t}\n", "return done\n}\ncmd.Value = toJSON(n.joint(listIn(cmd)))\n"},
		{"replication.go", "\t\tcopies := 0\n", "copies, ids := 0, []int{myID}\n"},
		{"replication.go", "slices.Contains(members, p.id) {\n", "slices.Contains(members, p.id) {\nids = append(ids, p.id)\n"},
		{"replication.go", "copies >= quorum", "quorum > 0 && n.isEnough(ids)"},
		{"election.go", "\tn.votes = 0\n", "voters = nil\n"},
		{"election.go", "if n.votes == n.quorum()", "if voters = append(voters, voter); n.isEnough(voters)"},
	},
	"the leader sends only to members and a learner": {
		{"learner.go", "", `package main

			import (
				"slices"
				"time"
			)

			var (
				wanted     []int
				leaderSeen time.Time
			)

			func (n *Node) feeds(p *Peer) bool { return n.isMember(p.id) || slices.Contains(wanted, p.id) }`},
		{"replication.go", "n.role == leader && p.matchIndex <", "n.role == leader && n.feeds(p) && p.matchIndex <"},
		{"replication.go", "if n.role != leader {\n", "if n.role != leader || !n.feeds(p) {\n"},
		{"change.go", "\tif !n.canWorkWith(next)", "if wanted = next; !n.canWorkWith(next)"},
		{"election.go", "has lost\n", "has lost\nleaderSeen = time.Now()\n"},
		refusesVotesIf("n.role == leader || time.Since(leaderSeen) < electionTimeout"),
	},
}

var members = func() *variants {
	all := maps.Clone(membersBugs)
	maps.Copy(all, membersDesigns)
	return &variants{folder: part.Members, edits: all}
}()

func simulateMembers(t *testing.T, s store, flags ...string) (int, string) {
	status, output := simulate(t, simulator.LastStage, s, append(flags, "-part", part.Members)...)
	t.Log(output)
	return status, oneLine(output)
}

func TestRightWaysToChangeTheMembersPass(t *testing.T) {
	t.Parallel()
	names, seeds := slices.Sorted(maps.Keys(membersDesigns)), "200"
	if testing.Short() {
		names, seeds = []string{"ours"}, "2"
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			status, output := simulateMembers(t, members.store(t, name), "-seeds", seeds)
			assert.Equal(t, exitOK, status)
			assert.Contains(t, output, "of the part members")
		})
	}
}

func TestASeedShowsTheBugOf2015(t *testing.T) {
	t.Parallel()
	s := members.store(t, bugOf2015)
	if testing.Short() { // taking the faults away is slow
		assert.Regexp(t, "^✗", firstVerdictOf(t, s.compile(t), s.options(t, "-part", part.Members, "-seed", "1")))
		return
	}
	status, output := simulateMembers(t, s, "-seed", "1")
	assert.Equal(t, exitViolation, status)
	assert.Regexp(t, `MEMBERS=1,2.*A committed entry never changes.*is asked for the members \d,\d,\d ⇒ 200.*make sim-members SEED=1 `, output)
}

func TestTheDefaultSeedsFindTheBugsOfMembers(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes some minutes: FULL=1")
	}
	t.Parallel()
	for name := range membersBugs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := members.store(t, name)
			verdict := firstVerdictOf(t, s.compile(t), s.options(t, "-part", part.Members))
			headline, _, _ := strings.Cut(verdict, "\n")
			t.Log(headline)
			assert.Regexp(t, "^✗", verdict)
		})
	}
}

func TestAStoreWithoutSetMembersIsToldSo(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles one more store: FULL=1")
	}
	t.Parallel()
	status, output := simulateMembers(t, copyStage(t, 8))
	require.Equal(t, exitViolation, status)
	assert.Contains(t, output, "does not handle SetMembers")
}
