package judge

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/cmdline"
)

// runRules runs the test rules on a store, and requires an exit status.
func runRules(t *testing.T, status, step int, store string) (said string) {
	skipUnlessFull(t, "seconds")
	return requireStatus(t, status, "-stage", fmt.Sprint(step), "-scenario", "rules", "--", storeProgram(t, store))
}

// unscriptedMistakes are found by no written conversation. Each store has the rule that it breaks.
var unscriptedMistakes = map[string]string{
	"a-loser-clears-its-vote":          `07\.3 one vote per term`,
	"a-late-reply-takes-the-term-back": `07\.[23]`,
	"a-winner-clears-its-vote":         `07\.3 one vote per term`,
	"a-snapshot-takes-the-term-back":   `07\.2`,
}

func TestRandomConversationsFindWhatNoWrittenOneDoes(t *testing.T) {
	skipUnlessFull(t, "seconds for each mistake")
	for store, rule := range unscriptedMistakes {
		t.Run(store, func(t *testing.T) {
			said := runRules(t, cmdline.ExitViolation, 8, store)
			assert.Regexp(t, "✗ "+rule+`.* \(in a random conversation of seed 1\)`, said)
		})
	}
}

func TestAQuorumThatIsRightOnlyForOddClustersBreaksAWrittenRule(t *testing.T) {
	said := runRules(t, cmdline.ExitViolation, 8, "the-quorum-forgets-the-node-itself")
	assert.Contains(t, said, "✗ 05.5 one disk is not enough (in a cluster of two)")
}

func TestANodeThatEndsInAConversationIsQuoted(t *testing.T) {
	said := runRules(t, cmdline.ExitViolation, 5, "a-lost-reply-ends-the-leader")
	assert.Regexp(t, "Its last output: .*AppendEntries: connection reset", unwrapped(said))
}

// evidenceCases are stores that would pass a rule if it were enough that nothing bad happens.
var evidenceCases = []struct {
	store, pattern string
	status         int
}{
	{"a-slow-leader-lacks-the-rule", `✗ 07\.8 an old term's entry is not committed`, cmdline.ExitViolation},
	{"the-leader-sends-no-entry", `✗ 05\.4 the leader sends its entries`, cmdline.ExitViolation},
	{"only-the-last-entry-is-counted", `✗ 05\.5 an entry is committed while`, cmdline.ExitViolation},
	{"the-log-is-cut-late", `(?s)– 06\.2 compaction keeps.*– 07\.5 a snapshot keeps`, cmdline.ExitOK},
	{"a-further-message", `✓ 07\.\* `, cmdline.ExitOK},
	{"entries-count-from-0", "entries count from 1", cmdline.ExitOK},
}

func TestARuleIsGreenOnlyWithEvidence(t *testing.T) {
	skipUnlessFull(t, "seconds for each store")
	for _, c := range evidenceCases {
		t.Run(c.store, func(t *testing.T) {
			said := runRules(t, c.status, 8, c.store)
			assert.Regexp(t, regexp.MustCompile(c.pattern), unwrapped(said))
		})
	}
}

func TestAStageThatLacksItsLastTaskShowsTheOthersInGreen(t *testing.T) {
	said := runRules(t, cmdline.ExitViolation, 7, "an-earlier-term-is-committed-by-counting")
	assert.NotRegexp(t, `[✗?–] 0([56]\.\d|7\.[1-7]) `, said)
	assert.NotRegexp(t, `✓ 0\d`, said, "beside a ✗, the green rules are only counted")
	assert.Regexp(t, `✓ \d\d other rules passed`, said)
}

func TestAFinishedTaskEndsInGreen(t *testing.T) {
	skipUnlessFull(t, "seconds")
	lacksTask8 := storeProgram(t, "an-earlier-term-is-committed-by-counting")
	said := requireStatus(t, cmdline.ExitOK, "-stage", "7", "-scenario", "07.7", "--", lacksTask8)
	assert.Regexp(t, `^✓ rules: [^✓]* ✓ 07\.7 only a log [^✓]* ✓ \d\d other rules passed Your node follows the rules up to task 07\.7\.$`, unwrapped(said))

	said = requireStatus(t, cmdline.ExitOK, "-stage", "6", "-scenario", "06.2", "--", storeProgram(t, "no-snapshot-is-sent"))
	assert.Contains(t, said, "✓ 06.2 the log is compacted", "that shows only in the conversation of a later rule")

	said = requireStatus(t, cmdline.ExitViolation, "-stage", "7", "-scenario", "7.2", "--", stageProgram(t, 6))
	assert.Contains(t, said, "✗ 07.2 an earlier term is refused")
	assert.NotRegexp(t, `07\.[3-8*]`, said)
	assert.Contains(t, said, "-stage 7 -scenario 07.2 ")
}

func TestATaskWithoutRulesIsRefused(t *testing.T) {
	for task, advice := range map[string]string{
		"04.1": "only the tasks of stages 05 to 07", "05.2": "from 05.3 to 05.5", "06.4": "from 06.1 to 06.3", "07.2": "use judge-7",
	} {
		requireVerdict(t, cmdline.ExitUsage, advice, "-stage", "6", "-scenario", task, "--", "true")
	}
}

func TestARaftKeepsTheRulesOfAnEarlierStage(t *testing.T) {
	runRules(t, cmdline.ExitOK, 5, "08")
}

func TestAStoreWithItsOwnMessagesSkipsTheRules(t *testing.T) {
	t.Parallel()
	requireVerdict(t, cmdline.ExitOK, "– rules: skipped", "-stage", "5", "-scenario", "rules", "--", storeProgram(t, "has-its-own-messages"))
}

func TestASnapshotArrivesWhileEntriesWaitToBeApplied(t *testing.T) {
	said := unwrapped(runRules(t, cmdline.ExitViolation, 8, "applies-waiting-entries-to-a-snapshot"))
	assert.Contains(t, said, "✗ 06.3 a snapshot replaces the log and the store (while entries wait to be applied)")
	assert.Contains(t, said, "and at once got a snapshot")
}
