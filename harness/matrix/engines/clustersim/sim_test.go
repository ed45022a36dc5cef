package clustersim_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func find(t testing.TB, name string) clustersim.Scenario {
	t.Helper()
	s, err := clustersim.Find(name)
	require.NoError(t, err)
	return s
}

func draw(t testing.TB, name, column string, seed uint64) clustersim.Plan {
	t.Helper()
	p, err := find(t, name).Draw(column, seed)
	require.NoError(t, err)
	return p
}

func run(t testing.TB, p clustersim.Plan) *clustersim.Report {
	t.Helper()
	r, err := clustersim.Run(p, false)
	require.NoError(t, err)
	return r
}

// each calls test for every scenario and every step that it is put to.
func each(t *testing.T, test func(t *testing.T, s clustersim.Scenario, column string)) {
	for _, s := range clustersim.Scenarios() {
		for _, column := range s.Columns() {
			t.Run(s.Name+"/"+column, func(t *testing.T) {
				t.Parallel()
				test(t, s, column)
			})
		}
	}
}

func TestTheSameSeedGivesTheSameRun(t *testing.T) {
	each(t, func(t *testing.T, s clustersim.Scenario, column string) {
		if !s.Stress && s.Name != "everything" { // that scenario draws from the faults of all the others
			return
		}
		p := draw(t, s.Name, column, 0)
		p.Times.Faults = min(p.Times.Faults, clustersim.Span(10*time.Second))
		one, again := run(t, p), run(t, p)
		require.Empty(t, cmp.Diff(said(one), said(again)))
		require.Equal(t, one.History, again.History)
	})
}

// said returns the text of a report, without its unexported fields.
func said(r *clustersim.Report) string {
	text, _ := json.Marshal(r)
	return string(text)
}

func TestWhoLooksCloserSeesTheSameRun(t *testing.T) {
	p := draw(t, "everything", "06", 3)
	closer, err := clustersim.Run(p, true)
	require.NoError(t, err)
	require.Equal(t, run(t, p).Hash, closer.Hash)
	kinds := map[string]int{}
	for _, e := range closer.History.Events {
		kinds[e.Kind]++
	}
	require.Greater(t, kinds[history.Message], 1000)
	require.Greater(t, kinds[history.Position], 1000)
	require.NoError(t, history.Validate(*closer.History))
}

func TestOtherSeedsGiveOtherRuns(t *testing.T) {
	hashes := map[string]bool{}
	for seed := range uint64(10) {
		hashes[run(t, draw(t, "everything", "05", seed)).Hash] = true
	}
	require.Len(t, hashes, 10)
}

func TestAPlanIsAllThereIsToARun(t *testing.T) {
	for _, name := range []string{"everything", "broken-transfer", "wrong-promotion"} {
		p := draw(t, name, "06", 5)
		text, err := json.Marshal(p)
		require.NoError(t, err)
		again, err := clustersim.ReadPlan(text)
		require.NoError(t, err)
		require.Empty(t, cmp.Diff(p, again))
		require.Equal(t, run(t, p).Hash, run(t, again).Hash)
	}
}

func TestAPlanThatMakesNoSenseIsRefused(t *testing.T) {
	for want, change := range map[string]func(*clustersim.Plan){
		`"nodes" is 0`:            func(p *clustersim.Plan) { p.Nodes = 0 },
		`"acks" is 9`:             func(p *clustersim.Plan) { p.Acks = 9 },
		"needs clients":           func(p *clustersim.Plan) { p.Work.Clients = 0 },
		"nothing is known":        func(p *clustersim.Plan) { p.Column = "01" },
		"there is no fault":       func(p *clustersim.Plan) { p.Faults = []clustersim.Fault{{Kind: "storm"}} },
		"unknown":                 nil,
		"does not apply to":       nil,
		"sim: no scenario \"me\"": nil,
	} {
		var err error
		switch want {
		case "unknown":
			_, err = clustersim.ReadPlan([]byte(`{"fautls":[]}`))
		case "does not apply to":
			_, err = find(t, "broken-transfer").Draw("05", 1)
		case "sim: no scenario \"me\"":
			_, err = clustersim.Find("me")
		default:
			p := draw(t, "baseline", "05", 1)
			change(&p)
			_, err = clustersim.Run(p, false)
		}
		require.ErrorContains(t, err, want)
	}
}

// The other scenarios are cells of the matrix, which runs them with more seeds.
func TestScenariosBesideTheMatrixComeOutAsTheySay(t *testing.T) {
	each(t, func(t *testing.T, s clustersim.Scenario, column string) {
		if !s.Stress {
			return
		}
		r, err := s.Seeds(column, 1, 5, false, false)
		require.NoError(t, err)
		require.NotEqual(t, check.Violation, r.Verdict, "seed %d: %s: %s\n%s", r.Seed, r.Checker, r.Reason, r.Narrative)
	})
}

func TestWhatIsJudgedAgainComesOutTheSame(t *testing.T) {
	for _, name := range []string{"split", "leader-dies", "late-joiner", "bad-network"} {
		s := find(t, name)
		r := run(t, draw(t, name, "05", 1))
		found := check.Judge(r.History, simcheck.Recorded(s.CheckerNames("05"))...)
		require.Equal(t, r.Verdict, check.All(found).Verdict, "%s: %v", name, check.All(found))
		require.Equal(t, r.Checker, check.All(found).Checker, name)
	}
}

func TestAPlanIsCutDownToWhatMatters(t *testing.T) {
	for name, most := range map[string]int{"wrong-promotion": 2, "split": 30} {
		r := run(t, draw(t, name, "05", 2))
		require.Equal(t, check.Violation, r.Verdict)
		small := clustersim.Shrink(r)
		require.Equal(t, r.Checker, small.Checker)
		require.LessOrEqual(t, len(small.Plan.Faults), 2)
		ops := 0
		for _, script := range small.Plan.Work.Script {
			ops += len(script)
		}
		require.LessOrEqual(t, ops, most)
		require.LessOrEqual(t, strings.Count(small.Narrative, "\n"), 20)
		again := run(t, *small.Plan)
		require.Equal(t, said(small), said(again))
	}
}

// Some promises would break merely because the clients ask for nothing.
func TestWhatIsNotBrokenIsNotCutDown(t *testing.T) {
	r := run(t, draw(t, "baseline", "05", 1))
	require.Same(t, r, clustersim.Shrink(r))
}

func TestFaultsHappen(t *testing.T) {
	coverage := map[string]int{}
	for _, name := range []string{"everything", "broken-transfer", "wrong-promotion", "leader-paused", "split"} {
		for seed := range uint64(15) {
			for what, n := range run(t, draw(t, name, "06", seed)).Coverage {
				coverage[what] += n
			}
		}
	}
	for _, k := range []clustersim.Kind{
		clustersim.Kill, clustersim.Power, clustersim.PowerAll, clustersim.DiskGone, clustersim.Pause, clustersim.Rot, clustersim.SlowDisk, clustersim.DiskError, clustersim.DiskFull, clustersim.ShortWrite, clustersim.FailedSync,
		clustersim.Cut, clustersim.Split, clustersim.Bridge, clustersim.Deaf, clustersim.Mute, clustersim.Flap, clustersim.SlowLink, clustersim.Loss, clustersim.Twice, clustersim.Late,
		clustersim.LoseRequest, clustersim.LoseReply, clustersim.LateClients, clustersim.Drift, clustersim.Freeze, clustersim.Join,
	} {
		require.Positive(t, coverage[string(k)], k)
	}
	for _, what := range []string{
		"appointed", "takeovers", "restarts", "torn tails", "tails cut", "applied tails cut", "ended by the disk", "damage refused",
		"messages lost", "messages twice", "requests lost", "replies lost", "snapshots made", "snapshots fetched",
	} {
		require.Positive(t, coverage[what], what)
	}
}

func TestKeepingGoingChangesNothingWhileTheInvariantsHold(t *testing.T) {
	s := find(t, "figure-8")
	usual, err := s.Seeds("07-election", 1, 1, true, false)
	require.NoError(t, err)
	s.KeepGoing = true
	past, err := s.Seeds("07-election", 1, 1, true, false)
	require.NoError(t, err)
	require.Equal(t, check.Pass, past.Verdict, past.Reason)
	require.Equal(t, usual.Hash, past.Hash)
}
