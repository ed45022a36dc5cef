package judge

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

func TestDirMayBeInAnotherFolder(t *testing.T) {
	t.Parallel()
	volume := t.TempDir()
	requireVerdict(t, cmdline.ExitViolation, "try -dir "+volume+" -scenario hello", "-dir", volume, "--", "sh", "-c", `touch "$DIR/mine"`)
	kept, err := filepath.Glob(filepath.Join(volume, ".build", "stores", "1", "runs", "*", "server", "mine"))
	require.NoError(t, err)
	assert.Len(t, kept, 1)
	requireVerdict(t, cmdline.ExitUsage, "there is no such folder", "-dir", "nowhere", "--", "true")
}

func TestAStoreWithLargeFilesIsNotBlamedForThem(t *testing.T) {
	t.Parallel()
	const large = `dd if=/dev/zero of="$DIR/large" bs=1024 count=200 && "$0"`
	for _, c := range []struct {
		store, words string
		status       int
	}{
		{"04", "✓ disk-full", cmdline.ExitOK},
		{"half-an-entry-stays", "half an entry", cmdline.ExitViolation},
	} {
		t.Run(c.store, func(t *testing.T) {
			if runtime.GOOS != "linux" {
				c.status, c.words = cmdline.ExitInconclusive, "needs larger files"
			}
			requireVerdict(t, c.status, c.words, "-scenario", "disk-full", "--", "sh", "-c", large, storeProgram(t, c.store))
		})
	}
}

func TestALimitThatFallsBetweenTwoEntriesStillTearsOne(t *testing.T) {
	t.Parallel()
	for store, status := range map[string]int{
		"ends-at-the-limit-of-a-long-log":         cmdline.ExitOK,
		"ends-at-the-limit-and-keeps-a-torn-tail": cmdline.ExitViolation,
	} {
		dir := t.TempDir()
		got, said := tryInto(t, dir, "-scenario", "disk-full", "--", storeProgram(t, store))
		assert.Equal(t, status, got, "%s", said)
		assert.Contains(t, fmt.Sprint(readHistory(t, dir, "disk-full").Events), "the limit did not tear an entry")
	}
}

func TestSmallFilesDoNotEscapeTheFullDisk(t *testing.T) {
	t.Parallel()
	// These stores write each entry to files of its own. A script joins them for a start.
	const joins = `cat "$DIR"/piece* >"$DIR/wal"; exec "$0"`
	for _, c := range []struct {
		store  string
		status int
		words  string
	}{
		{"a-file-for-each-entry", cmdline.ExitViolation, "✗ disk-full"},
		{"no-file-is-ever-large", cmdline.ExitInconclusive, "its disk was never full"},
	} {
		t.Run(c.store, func(t *testing.T) {
			requireVerdict(t, c.status, c.words, "-scenario", "disk-full", "--", "sh", "-c", joins, storeProgram(t, c.store))
		})
	}
}

func TestHintsFollowTheEvidence(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ store, test, hint string }{
		{"nothing-is-replayed", "kill", "must be in a file under DIR"},
		{"deletes-are-not-logged", "kill", "A delete is a write"},
		{"values-are-taken-for-text", "kill", "Values are bytes"},
		{"a-lock-file-is-in-the-way", "disk-full", "even a lock file"},
	} {
		t.Run(c.store, func(t *testing.T) {
			requireVerdict(t, cmdline.ExitViolation, c.hint, "-scenario", c.test, "--", storeProgram(t, c.store))
		})
	}
}

// ServeForwarding runs a node of a cluster that replicates nothing. Node 2 has the only copy, and
// the others pass every request on to it. With toAll, they also tell each other.
func ServeForwarding(toAll bool) error {
	if os.Getenv("ID") == "2" {
		return ServeRetryOnFullDisk()
	}
	peers := map[string]string{}
	for peer := range strings.SplitSeq(os.Getenv("PEERS"), ",") {
		id, addr, _ := strings.Cut(peer, "=")
		peers[id] = addr
	}
	leader := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: peers["2"]})
	leader.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	delete(peers, "2")
	http.HandleFunc("/told", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if toAll {
			for _, addr := range peers {
				if a, err := http.Post("http://"+addr+"/told", "", bytes.NewReader(body)); err == nil {
					a.Body.Close()
				}
			}
		}
		leader.ServeHTTP(w, r)
	})
	return http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil)
}

func TestFollowersThatForwardDoNotHideTheLeader(t *testing.T) {
	t.Parallel()
	self := testBinary(t)
	for _, c := range []struct {
		scenario, forwards string
		long               bool
		status             int
		words              string
	}{
		{"leader-burns", "to-leader", false, cmdline.ExitViolation, "was lost"},
		{"leader-dies", "to-leader", true, cmdline.ExitViolation, "✗ leader-dies"},
		{"leader-dies", "to-all", true, cmdline.ExitInconclusive, "cannot aim at the leader"},
	} {
		t.Run(c.scenario+" "+c.forwards, func(t *testing.T) {
			if c.long {
				skipUnlessFull(t, "up to half a minute")
			}
			step := map[string]string{"leader-burns": "5", "leader-dies": "7"}[c.scenario]
			requireVerdict(t, c.status, c.words, "-stage", step, "-scenario", c.scenario, "--", self, "forwarding-node", c.forwards)
		})
	}
}

func TestAClusterIsBlamedOnlyForWhatItShows(t *testing.T) {
	vote := testNamed(t, "forgotten-vote")
	kill := history.Event{Kind: history.Fault, Node: "n1", Text: "kill -9"}
	message := history.Event{Kind: history.Message, Node: "n1", To: "n2", Text: "heartbeat"}
	unchecked := history.Event{Kind: history.Note, Node: raftwatch.Checker, Text: "is not checked"}
	panics := history.Event{Kind: history.Print, Node: "n1", Text: "http: panic serving 127.0.0.1:9: nil map"}
	for _, c := range []struct {
		name, checker string
		events        []history.Event
		want          string
	}{
		{"a lost write, and no message was read", "durability", nil, hintMessagesUnread + " " + vote.Hints.Rule},
		{"a lost write, and not all were read", "durability", []history.Event{message, unchecked}, hintMessagesUnread + " " + vote.Hints.Rule},
		{"a lost write, and no rule was broken", "durability", []history.Event{message}, hintNoRuleBroken},
		{"a lost write after a panic", "durability", []history.Event{panics}, ""},
		{"a broken rule", raftwatch.Checker, []history.Event{message}, ""},
		{"slow answers", "liveness", nil, ""},
		{"no leader", "overdue", nil, ""},
	} {
		f := check.Finding{Checker: c.checker, Verdict: check.Violation}
		h := history.History{Header: history.Header{Column: feature.YourNodes}, Events: append(c.events, kill)}
		got := (&options{step: 7}).genericHint(vote, f, rig.Outcome{Findings: []check.Finding{f}, History: h})
		assert.Equal(t, c.want, got, c.name)
	}
}

func TestAForgottenSessionIsNamed(t *testing.T) {
	t.Parallel()
	program := storeProgram(t, "a-replay-forgets-the-sessions")
	requireVerdict(t, cmdline.ExitViolation, "it has forgotten the session", "-scenario", "lost-reply-and-kill", "--", program)
}

func TestAPanicIsShownOnceBelowAGreenLine(t *testing.T) {
	t.Parallel()
	program := stageProgram(t, 4)
	said := requireStatus(t, cmdline.ExitOK, "-level", "1", "--", "sh", "-c", `echo "http: panic serving 127.0.0.1:9: nil map" >&2; exec "$0"`, program)
	assert.Equal(t, 1, strings.Count(said, "nil map"), "%s", said)
}

func TestARedLineShowsTheRuleItsMessagesAndAPage(t *testing.T) {
	t.Parallel()
	said := requireStatus(t, cmdline.ExitViolation, "-stage", "7", "-scenario", "forgotten-vote", "--", storeProgram(t, "forgets-its-vote"))
	assert.Regexp(t, `(?s)\n +a rule of Raft: n\d votes for.*\n +✗ +[\d.]+ s  n\d → n\d  vote for me`, said)
	assert.FileExists(t, regexp.MustCompile(`Page: +(\S+)`).FindStringSubmatch(said)[1])
}

func TestAWriteThatIsSentOnlyOnceMayMeetAnElection(t *testing.T) {
	t.Parallel()
	requireVerdict(t, cmdline.ExitOK, "✓ long-gone", "-stage", "7", "-scenario", "long-gone", "--", storeProgram(t, "deposed-for-one-write"))
}
