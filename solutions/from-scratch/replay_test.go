package scratch_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

// recording is a directory that the store of an earlier commit wrote, and what that store answered next.
// Each is a file testdata/replays/LANGUAGE/STAGE/COMMIT-NAME.json.gz. Never record one again with a later store.
type recording struct {
	Group   string
	History []string // the requests that made the directory, each with its status
	Files   map[string]string
	Answers []struct {
		Line, Headers, Body string
		Status              int
		List                json.RawMessage // for GET /kv
	}
}

// unpackRecording reads a recording, and writes its files into a new directory.
func unpackRecording(t *testing.T, name string) (r recording, dir string) {
	t.Helper()
	text, err := gzip.NewReader(strings.NewReader(textOf(t, name)))
	require.NoError(t, err)
	require.NoError(t, json.NewDecoder(text).Decode(&r))
	t.Log(strings.Join(r.History, "\n"))
	dir = t.TempDir()
	for file, content := range r.Files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o644))
	}
	return r, dir
}

// isRepeatedBy starts a store on dir, and expects the recorded answers.
func (r recording) isRepeatedBy(t *testing.T, p answer, dir string, env ...string) {
	t.Helper()
	s := freeAddress(t)
	stop := p.run(t, s, dir, append(env, "GROUP="+r.Group)...)
	defer stop()
	s.await(t, 200, "GET /kv")
	for _, want := range r.Answers {
		got := s.expect(t, want.Status, request{want.Line, want.Headers, want.Body})
		if want.List != nil {
			assert.JSONEq(t, string(want.List), got)
		}
	}
}

// unproven names the recordings whose log does not show how a freeze was decided, and what the operator knows.
var unproven = map[string]string{
	"3ec50aaa-large-freeze-after-a-restart":   "refused",
	"3ec50aaa-large-freeze-after-a-snapshot":  "refused",
	"3ec50aaa-large-freeze-and-late-drop":     "refused",
	"3ec50aaa-large-freeze-of-a-parcel":       "refused",
	"3ec50aaa-large-freeze-of-a-part":         "refused",
	"c25f2316-large-freeze-after-a-restart":   "accepted",
	"c25f2316-large-freeze-before-an-upgrade": "accepted",
	"c25f2316-large-freeze-of-a-parcel":       "accepted",
	"c25f2316-large-freeze-of-a-part":         "accepted",
	"c25f2316-large-move-after-an-upgrade":    "accepted",
}

func TestOneDirectoryCanHaveTwoHistories(t *testing.T) {
	refused, _ := unpackRecording(t, "testdata/replays/go/shards/3ec50aaa-large-freeze-after-a-restart.json.gz")
	accepted, _ := unpackRecording(t, "testdata/replays/go/shards/c25f2316-large-freeze-after-a-restart.json.gz")
	assert.Equal(t, refused.Files, accepted.Files)
	assert.NotEqual(t, refused.Answers, accepted.Answers, "so no program can open both without asking")
}

func repeatsItsRecordings(t *testing.T, p answer) {
	names, err := filepath.Glob(filepath.Join("testdata/replays", p.language, p.stage, "*"))
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			r, dir := unpackRecording(t, name)
			decision := unproven[strings.TrimSuffix(filepath.Base(name), ".json.gz")]
			if decision != "" {
				p.refuses(t, dir, "OLD_FREEZE=refused", "GROUP="+r.Group)
				p.refuses(t, dir, "OLD_FREEZE=refused", "GROUP="+r.Group, "OLD_FREEZE=yes")
				require.Equal(t, r.Files["wal"], textOf(t, dir, "wal"))
			}
			r.isRepeatedBy(t, p, dir, "OLD_FREEZE="+decision)
			if !strings.HasPrefix(textOf(t, dir, "wal"), r.Files["wal"]) { // that start has rewritten the log
				r.isRepeatedBy(t, p, dir)
			}
		})
	}
}

func TestAReplayDecidesAsTheFirstRunDid(t *testing.T) {
	eachAnswer(t, "04", repeatsItsRecordings)
	t.Run("go/coordinator", func(t *testing.T) {
		binary := filepath.Join(t.TempDir(), "store")
		said, err := exec.CommandContext(t.Context(), "go", "run", "-C", "../..", "./harness/judge/mistakes/cmd/plant", binary, "coordinator").CombinedOutput()
		require.NoError(t, err, "%s", said)
		repeatsItsRecordings(t, answer{shardsProgram{[]string{binary}, "go"}, "coordinator"})
	})
}

func TestAnOldRefusalReachesAFollowerAndBindsNoNewFreeze(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts stores: FULL=1, or make languages")
	}
	p := newAnswer(t, "go", "shards")
	r, dir := unpackRecording(t, "testdata/replays/go/shards/3ec50aaa-large-freeze-after-a-snapshot.json.gz")
	r.isRepeatedBy(t, p, dir, "OLD_FREEZE=refused")

	lines := strings.Split(strings.TrimSpace(textOf(t, dir, "wal")), "\n")
	followerDir := t.TempDir()
	s, stop := p.follower(t, followerDir)
	require.True(t, s.accepts(t, "InstallSnapshot", `"LastIncluded":`+lines[0]))
	require.True(t, s.accepts(t, "AppendEntries", fmt.Sprintf(`"PrevLogIndex":100,"Entries":[%s]`, strings.Join(lines[1:], ","))))
	stop()
	r.isRepeatedBy(t, p, followerDir)

	stop = p.run(t, s, dir, "GROUP=a") // its snapshot is still spelt with escapes
	s.await(t, 200, "GET /kv/uma")
	assert.Contains(t, s.expect(t, 200, request{"POST /rpc/Step", "", `{"Do":"freeze","Shard":"u","Move":1}`}), `"Status":200`)
	stop()
	p.run(t, s, dir, "GROUP=a")
	s.await(t, 200, "GET /kv")
	s.expect(t, 421, request{line: "GET /kv/uma"})
}

func TestALeftoverSettingDoesNotOverruleTheLog(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts stores: FULL=1, or make languages")
	}
	p := newAnswer(t, "go", "shards")
	for commit, wrong := range map[string]string{"3ec50aaa": "accepted", "c25f2316": "refused"} {
		r, dir := unpackRecording(t, "testdata/replays/go/shards/"+commit+"-large-freeze.json.gz")
		r.isRepeatedBy(t, p, dir, "OLD_FREEZE="+wrong)
	}
}

func TestADisputedLogIsKept(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts stores: FULL=1, or make languages")
	}
	for _, c := range []struct{ language, recording, backup string }{
		{"go", "go/shards/3ec50aaa-large-freeze.json.gz", "wal.disputed-3"},
		{"python", "3ec50aaa-edited-parcel.json.gz", "wal.disputed-2"}, // c25f2316 writes the same log, but refuses the parcel
		{"javascript", "3ec50aaa-edited-parcel-in-javascript.json.gz", "wal.disputed-2"},
	} {
		t.Run(c.language, func(t *testing.T) {
			r, dir := unpackRecording(t, "testdata/replays/"+c.recording)
			p, s := newAnswer(t, c.language, "shards"), freeAddress(t)
			for range 2 {
				stop := p.run(t, s, dir, "GROUP="+r.Group)
				s.await(t, 200, "GET /kv")
				stop()
			}
			assert.Equal(t, r.Files["wal"], textOf(t, dir, c.backup))
		})
	}
}
