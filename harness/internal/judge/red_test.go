package judge

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/internal/judge/raft/raftrules"
	"zeyrho/harness/internal/judge/sight"
	"zeyrho/harness/internal/judge/stages"
)

// redCase is a wrong store that a test must fail.
type redCase struct {
	test     string
	builtOn  string   // the argument of wrongStore
	mistakes string   // the store's arguments; "" if stage 08 itself fails the test
	want     []string // the objections that must be raised; each is a checker, a colon, and perhaps words of its reason
}

// redCases holds at least one case for each test but the scripts, whose cases are in mistakes.Tables.
// The first group waits for a timeout, and is the slowest.
var redCases = []redCase{
	{"lonely-leader", challenge.PreVote, "heartbeats-after-stepping-down", []string{"challenge: can be heard but hears no reply"}},
	{"two-survivors", challenge.PreVote, "hides-its-term", []string{"challenge: together they are a quorum"}},
	{"long-gone", noChallenge, "sends-no-snapshot", []string{"catch-up:"}},
	{"follower-returns", noChallenge, "never-goes-back", []string{"catch-up:"}},
	{"leader-dies", noChallenge, "never-succeeds-a-leader", []string{"gap:"}},
	{"leader-burns", noChallenge, "quorum-is-everybody", []string{"quorum:"}},
	{"first-read", challenge.Reads, "appends-no-entry-of-its-own", []string{"challenge: no node answers a read"}},
	{"lonely-leader", noChallenge, "", []string{"challenge: does not answer a write with 503"}},
	{"lone-client", noChallenge, "waits-for-a-batch", []string{"challenge: a quarter longer"}},
	{"shared-syncs", noChallenge, "", []string{"challenge: a node synced"}},

	{"hello", noChallenge, "ignores-conditions", []string{"hello: 412 Precondition Failed"}},
	{"baseline", noChallenge, "ignores-after", []string{"model:"}},
	{"contention", noChallenge, "ignores-conditions writes-share-a-version lists-half-an-item", []string{
		"linearizability:", "race: on the same condition", "race: both got version", "race: an item that was never written",
	}},
	{"lost-reply", noChallenge, "retry-gets-version-1", []string{"versions:"}},
	{"kill", noChallenge, "forgets-its-log", []string{"durability:"}},
	{"kill-restart", noChallenge, "forgets-its-log", []string{"versions:"}},
	{"ghost", noChallenge, "counts-on-from-its-items", []string{"versions:"}},
	{"on-the-disk", noChallenge, "leader-does-not-sync", []string{"durability:"}},
	{"disk-full", noChallenge, "keeps-a-torn-tail never-compacts", []string{"crash: did not start again"}},
	{"lost-reply-and-kill", noChallenge, "retry-finds-no-session", []string{"retried:"}},
	{"crash-point", noChallenge, "keeps-a-torn-tail", []string{"recovery: after a write to `wal`, before that file was synced"}},
	{"stray-zero", noChallenge, "cuts-at-any-zero", []string{"damage: answers 404"}},
	{"disk-gone", noChallenge, "", []string{"durability:"}},
	{"client-paused", noChallenge, "serves-one-at-a-time", []string{"gap:"}},
	{"rolling-restart", noChallenge, "does-not-drain", []string{"drain: half sent"}},

	{"rules", noChallenge, "accepts-a-gap", []string{"rules:"}},
	{"one-map", noChallenge, "reads-without-leading", []string{"linearizability: fresh"}},
	{"all-die", noChallenge, "reads-without-leading", []string{"linearizability: early"}},
	{"on-the-disks", noChallenge, "leader-does-not-sync follower-does-not-sync never-compacts", []string{"durability:"}},
	{"crash-points", noChallenge, "vote-before-term", []string{"recovery: after the rename of `voted.new` to `voted`, before its directory was synced"}},
	{"months-of-writes", noChallenge, "never-compacts retry-finds-no-session", []string{"bounds:", "numbers: the first time"}},
	{"split", noChallenge, "deposed-leader-reads", []string{"linearizability:"}},
	{"leader-paused", noChallenge, "deposed-leader-reads", []string{"linearizability:"}},
	{"lost-reply-and-failover", noChallenge, "retry-gets-version-1", []string{"versions:"}},
	{"forgotten-vote", noChallenge, "forgets-its-vote", []string{"figure 2: votes for"}},
	{"stale-log", noChallenge, "compares-logs-by-length", []string{"figure 2:"}},
	{"late-message", noChallenge, "late-message-truncates", []string{"figure 2: must keep what it has acknowledged"}},
	{"figure-8", noChallenge, "commits-an-earlier-term", []string{"figure 2:"}},
	{"five-nodes", noChallenge, "quorum-is-two", []string{"figure 2:"}},
	{"half-a-transfer", noChallenge, "", []string{"bank:"}},
	{"multi-key", noChallenge, "refuses-a-transfer transfer-empties-the-accounts", []string{"txn: 400", "bank:"}},

	{"returning-node", noChallenge, "", []string{"challenge: came back"}},
	{"returning-node", challenge.PreVote, "helps-to-depose-its-leader", []string{"challenge: still heard its heartbeats"}},
	{"cheap-reads", noChallenge, "", []string{"challenge: the log grew", "challenge: a node synced"}},
	{"cheap-reads", noChallenge, "has-its-own-messages refuses-short-lists", []string{"challenge: changed their size", "challenge: the leader answered GET"}},
	{"first-read", challenge.Reads, "reads-before-its-first-commit", []string{"linearizability:"}},
	{"old-reply", challenge.Reads, "late-reply-confirms", []string{"linearizability:"}},
	{"sync-first", noChallenge, "leader-does-not-sync never-compacts", []string{"durability:"}},
	{"sync-first", noChallenge, "follower-does-not-sync never-compacts", []string{"durability:"}},
}

// needPowerCuts lists the tests whose cases need a machine that can watch a program's syncs.
var needPowerCuts = []string{"on-the-disk", "on-the-disks", "crash-point", "crash-points", "cheap-reads", "shared-syncs", "sync-first"}

// everyChoice returns each way to choose tests with flags.
func everyChoice() []options {
	all := []options{{step: 5}, {step: stages.Last}} // rules is cheapest at stage 05
	for step := 1; step < stages.Last; step++ {
		all = append(all, options{step: step})
	}
	for _, name := range part.Names() {
		all = append(all, options{step: stages.Last, part: name})
	}
	for _, name := range challenge.Names() {
		all = append(all, options{step: stages.Last, part: challenge.Needs(name), challenge: name})
	}
	return append(all, options{}, options{cluster: true})
}

// findTest returns a test, and the flags that choose it. It prefers the form that stage 08 is asked.
func findTest(t *testing.T, name string) (q placedTest, flags []string) {
	choices := everyChoice()
	if name != raftrules.Name {
		choices = choices[1:]
	}
	for _, o := range choices {
		if o.onlyScenario = name; o.tests() != nil {
			return o.tests()[0], append(o.testFlags(), "-scenario", name)
		}
	}
	require.FailNow(t, "there is no test "+name)
	return q, nil
}

func TestEveryTestHasARedCase(t *testing.T) {
	for _, o := range everyChoice() {
		for _, q := range o.tests() {
			if q.Traits.IsScript {
				assert.NotEmpty(t, bugsOf(q.Name, o.part, o.challenge), "add a bug for %s to mistakes.Tables", q.Name)
				continue
			}
			assert.True(t, slices.ContainsFunc(redCases, func(c redCase) bool { return c.test == q.Name }), "add a wrong store for %s to redCases", q.Name)
		}
	}
}

func TestEveryTestFailsAWrongStore(t *testing.T) {
	for _, c := range redCases {
		t.Run(strings.TrimSpace(c.test+" "+c.mistakes), c.run)
	}
}

func (c redCase) run(t *testing.T) {
	if q, _ := findTest(t, c.test); !q.Traits.RunsAlone {
		t.Parallel()
	}
	if slices.Contains(needPowerCuts, c.test) {
		needSight(t, sight.Power)
	}
	q, flags := findTest(t, c.test)
	if q.isChallenge() {
		flags = append(flags, "-beside", referenceFor(t, q))
	}
	status, said, h := c.ask(t, q, slices.Concat(flags, []string{"--", wrongStore(t, c.builtOn)}, strings.Fields(c.mistakes)))
	require.Empty(t, c.missing(q, h), "nobody raised these objections:\n%s", said)
	if check.All(q.Judge(&h)).Verdict == check.Inconclusive {
		require.Equal(t, cmdline.ExitInconclusive, status, "%s", said)
		t.Skip("the checkers object, but this machine is too busy for a ✗")
	}
	require.Equal(t, cmdline.ExitViolation, status, "%s", said)
	assert.Contains(t, said, fmt.Sprintf("✗ %s: %s", q.Name, q.Asks))
	assert.Contains(t, said, "-scenario "+q.Name+" -seed 1 -- ")
	if q.Name == raftrules.Name {
		assert.Regexp(t, `(?s)✓ 05\.\d.*✗ 05\.3 a log has no gaps.*The conversation of the first ✗.*Your node `, said)
	}
}

// referenceFor returns the program that a challenge compares the wrong store with. On a busy machine, stage
// 08 may be as slow as any wrong store, so lone-client gets one that does no work.
func referenceFor(t *testing.T, q placedTest) string {
	if q.Name != "lone-client" {
		return newStage(t, mistake{Stage: 8}).build(t)
	}
	link := filepath.Join(t.TempDir(), "acknowledges-at-once")
	require.NoError(t, os.Symlink(wrongStore(t, noChallenge), link))
	return link
}

// ask runs try until the checkers object, at most three times. A stray election or a slow client can make
// a fault miss its moment. A check that is broken misses the mistake every time.
func (c redCase) ask(t *testing.T, q placedTest, args []string) (status int, said string, h history.History) {
	const attempts = 3
	for range attempts {
		dir := t.TempDir()
		status, said = tryInto(t, dir, args...)
		h = readHistory(t, dir, q.Name)
		if c.missing(q, h) == nil {
			break
		}
		t.Log("an attempt has missed", c.missing(q, h))
	}
	return status, said, h
}

// missing returns the objections that c wants, and that q's checkers do not raise against h.
func (c redCase) missing(q placedTest, h history.History) (all []string) {
	raised := objections(q, h)
	for _, want := range c.want {
		checker, words, _ := strings.Cut(want, ":")
		if reasons, found := raised[checker]; !found || !strings.Contains(strings.Join(reasons, "\n"), strings.TrimSpace(words)) {
			all = append(all, want)
		}
	}
	return all
}

// objections returns, for each of q's checkers that finds a violation in h, everything that it objects to.
// It does not accept a busy machine as an excuse for a late answer.
func objections(q placedTest, h history.History) map[string][]string {
	h.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { return e.Kind == history.HeldUp })
	all := map[string][]string{}
	for _, f := range q.Judge(&h) {
		if f.Verdict == check.Violation {
			all[f.Checker] = append(all[f.Checker], f.Reason)
		}
	}
	for _, e := range eventsOf(h, history.Broken) { // a finding quotes only the first
		if _, found := all[e.Node]; found {
			all[e.Node] = append(all[e.Node], e.Text)
		}
	}
	return all
}

// faultCount says how much a test does to a right store.
type faultCount struct {
	starts    int // of the server, or of any node
	kills     int // of a node; the history does not record those of a single server
	linksCut  int
	announced int // all other events of the kind history.Fault
}

// leastFaults holds what each test of stage 08 must at least do. A right store passes a test that
// has lost one of its faults, and a wrong store may fail it because of another.
var leastFaults = map[string]faultCount{
	"lost-reply":              {1, 0, 0, 6},
	"kill":                    {2, 0, 0, 1},
	"kill-restart":            {7, 0, 0, 6},
	"ghost":                   {4, 0, 0, 3},
	"on-the-disk":             {6, 0, 0, 8},
	"disk-full":               {4, 0, 0, 1},
	"lost-reply-and-kill":     {5, 0, 0, 4},
	"all-die":                 {16, 13, 0, 7},
	"leader-burns":            {5, 3, 4, 5},
	"follower-returns":        {7, 5, 0, 4},
	"on-the-disks":            {15, 13, 0, 18},
	"months-of-writes":        {6, 3, 0, 1},
	"long-gone":               {6, 4, 0, 3},
	"leader-dies":             {4, 1, 0, 1},
	"split":                   {3, 0, 4, 2},
	"leader-paused":           {3, 0, 2, 2},
	"lost-reply-and-failover": {5, 2, 0, 2},
	"forgotten-vote":          {5, 2, 6, 2},
	"stale-log":               {6, 3, 4, 3},
	"late-message":            {5, 2, 0, 3},
	"figure-8":                {3, 0, 12, 5},
	"five-nodes":              {7, 2, 12, 6},
	"multi-key":               {4, 1, 0, 1},
}

func countFaults(h history.History) (n faultCount) {
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Sample && e.Text == "start":
			n.starts++
		case e.Kind == history.Exit:
			n.kills++
		case e.Kind == history.Fault && e.To != "":
			n.linksCut++
		case e.Kind == history.Fault:
			n.announced++
		}
	}
	return n
}

// assertFaultsHappened checks the histories that a run of stage 08 has left in outputDir.
func assertFaultsHappened(t *testing.T, outputDir string) {
	for name, least := range leastFaults {
		t.Run("faults of "+name, func(t *testing.T) {
			if slices.Contains(needPowerCuts, name) {
				needSight(t, sight.Power)
			}
			got := countFaults(readHistory(t, outputDir, name))
			enough := got.starts >= least.starts && got.kills >= least.kills && got.linksCut >= least.linksCut && got.announced >= least.announced
			assert.True(t, enough, "got %+v, want at least %+v", got, least)
		})
	}
}
