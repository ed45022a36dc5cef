package judge

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
)

// askRules builds a stage with a mistake and asks it the test rules.
func askRules(t *testing.T, step int, m mistake) (status int, said string) {
	skipIfShort(t, "seconds")
	return try(t, "-step", fmt.Sprint(step), "-scenario", "rules", "--", newStage(t, m).build(t))
}

// Texts in stage 08, and a replacement for one.
const (
	losesElection = "n.role = follower // a candidate in this term has lost"
	counts        = "copies >= n.quorum() && n.log.At(index).Term == n.currentTerm {\n\t\t\tn.commit(index)"
	countsLate    = "copies >= n.quorum() {\ntime.AfterFunc(900*time.Millisecond, func() {\nn.mu.Lock()\ndefer n.mu.Unlock()\nn.commit(min(index, n.log.Last().Index))\n})"
)

// rulesCase is a change to a stage, and the exit status of the test rules.
type rulesCase struct {
	mistake
	status int
}

// unscriptedMistakes are found by no written conversation.
var unscriptedMistakes = []mistake{
	{"a loser clears its vote", 8, "election.go", losesElection, "if n.role != follower {\nn.role = follower\nn.persist(term, 0)\n}", "", `07\.3 one vote per term`},
	{"a late reply takes the term back", 8, "replication.go", "n.observe(reply.Term)", "if reply.Term > term {\nn.currentTerm = reply.Term - 1\nn.observe(reply.Term)\n}", "", `07\.[23]`},
	{"a winner clears its vote", 8, "election.go", "\tn.role = leader", "n.role = leader\nn.votedFor = 0", "", `07\.3 one vote per term`},
	{"a snapshot takes the term back", 8, "snapshot.go", "\t\tn.restoreSnapshot()", "n.restoreSnapshot()\nn.currentTerm = args.LastIncluded.Term", "", `07\.2`},
	{"the quorum forgets the node itself", 8, "replication.go", "len(n.peers) + 1", "len(n.peers)", "", `0(5\.5|7\.4)`},
}

func TestRandomConversationsFindWhatNoWrittenOneAsks(t *testing.T) {
	skipIfShort(t, "seconds for each mistake")
	for _, m := range unscriptedMistakes {
		t.Run(m.Name, func(t *testing.T) {
			status, said := askRules(t, 8, m)
			require.Equal(t, cmdline.ExitViolation, status, "%s", said)
			assert.Regexp(t, "✗ "+m.Hint+`.* \(in a random conversation of seed 1\)`, said)
		})
	}
}

// evidenceCases are stores that would pass a rule if it were enough that nothing bad happens.
var evidenceCases = []rulesCase{
	{mistake{"a slow leader lacks the rule", 8, "replication.go", counts, countsLate, "", `✗ 07\.8 an earlier term is not committed`}, cmdline.ExitViolation},
	{mistake{"the leader sends no entry", 8, "replication.go", "\t\t\tn.sendEntries(p)", "", "", `✗ 05\.4 the leader sends its entries`}, cmdline.ExitViolation},
	{mistake{"only the last entry is counted", 8, "replication.go", "for index := n.commitIndex + 1; index <= n.log.Last().Index; index++ {", "if index := n.log.Last().Index; index > n.commitIndex {", "", `✗ 05\.5 an entry is committed while`}, cmdline.ExitViolation},
	{mistake{"the log is cut late", 8, "snapshot.go", "snapshotEvery = 100", "snapshotEvery = 500", "", `(?s)– 06\.2 cutting keeps.*– 07\.5 a snapshot keeps`}, cmdline.ExitOK},
	{mistake{"a further message", 8, "election.go", "\tn.role = candidate", "n.role = candidate\nfor _, p := range n.peers {\ngo rpc(p.addr, \"Hello\", 1, new(int))\n}", "", `✓ 07\.\* `}, cmdline.ExitOK},
	{mistake{"entries count from 0", 8, "election.go", "n.log.Last().Index,", "n.log.Last().Index - 1,", "", "entries count from 1"}, cmdline.ExitOK},
}

func TestARuleIsGreenOnlyWithEvidence(t *testing.T) {
	skipIfShort(t, "seconds for each store")
	for _, c := range evidenceCases {
		t.Run(c.Name, func(t *testing.T) {
			status, said := askRules(t, 8, c.mistake)
			assert.Equal(t, c.status, status, "%s", said)
			assert.Regexp(t, regexp.MustCompile(c.Hint), unwrapped(said))
		})
	}
}

var withoutLastPiece = mistake{Stage: 7, File: "replication.go", Old: " && n.log.At(index).Term == n.currentTerm"}

func TestAStageThatLacksItsLastPieceShowsTheOthersInGreen(t *testing.T) {
	status, said := askRules(t, 7, withoutLastPiece)
	assert.Equal(t, cmdline.ExitViolation, status, "%s", said)
	assert.NotRegexp(t, `[✗?–] 0([56]\.\d|7\.[1-7]) `, said)
}

func TestARaftKeepsTheRulesOfAnEarlierStage(t *testing.T) {
	status, said := askRules(t, 5, mistake{Stage: 8})
	assert.Equal(t, cmdline.ExitOK, status, "%s", said)
}

func TestAStoreWithItsOwnMessagesIsNotAskedTheRules(t *testing.T) {
	t.Parallel()
	requireVerdict(t, cmdline.ExitOK, "– rules: skipped", "-step", "5", "-scenario", "rules", "--", wrongStore(t, noChallenge), "has-its-own-messages")
}
