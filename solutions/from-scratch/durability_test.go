package scratch_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

// These tests check that our stores lose nothing, in any stage or language.
//
// testdata/3ec50aaa/LANGUAGE/STAGE holds a directory that the store of that commit wrote, together with its
// last list of keys, and the name of the session that wrote the key once.

// answer is our store at one stage, in one language.
type answer struct {
	shardsProgram
	stage string
}

var stagesWithALog = []string{"04", "05", "06", "07", "08", "members", "shards"}

// eachAnswer runs a test for every such store from the stage first on.
func eachAnswer(t *testing.T, first string, test func(*testing.T, answer)) {
	if !slow.Full() {
		t.Skip("starts stores in each language: FULL=1, or make languages")
	}
	for _, language := range []string{"go", "python", "javascript"} {
		for _, stage := range stagesWithALog {
			if stage >= first && (language != "javascript" || stage >= "08") {
				t.Run(language+"/"+stage, func(t *testing.T) { test(t, newAnswer(t, language, stage)) })
			}
		}
	}
}

func newAnswer(t *testing.T, language, stage string) answer {
	t.Helper()
	folder := stage
	switch {
	case language == "go":
	case stage == "08":
		folder = "."
	case stage < "08": // it has no copy of the given files
		folder = t.TempDir()
		require.NoError(t, os.CopyFS(filepath.Join(folder, "python"), os.DirFS(stage+"/python")))
		for _, given := range []string{"python/main.py", "python/server.py"} {
			require.NoError(t, os.WriteFile(filepath.Join(folder, given), []byte(textOf(t, given)), 0o644))
		}
	}
	return answer{shardsProgram{programIn(t, stage, folder, language), language}, stage}
}

// oldDirectory returns a copy of the directory in testdata.
func (p answer) oldDirectory(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata/3ec50aaa", p.language, p.stage))))
	return dir
}

// follower starts a node that will never lead. Its messages must name the group a.
func (p answer) follower(t *testing.T, dir string) (s store, stop func()) {
	t.Helper()
	s = freeAddress(t)
	stop = p.run(t, s, dir, "GROUP=a", "ID=2", "PEERS=1="+string(freeAddress(t)))
	s.await(t, 503, "GET /kv/k")
	return s, stop
}

// accepts sends a message from a leader, and returns the reply's Success.
func (s store) accepts(t *testing.T, name, fields string) bool {
	t.Helper()
	var reply struct{ Success bool }
	body := s.expect(t, 200, request{"POST /rpc/" + name, "", `{"Term":1000,"Group":"a",` + fields + `}`})
	if body == "" { // the given http.go, for a field of the wrong type
		return false
	}
	require.NoError(t, json.Unmarshal([]byte(body), &reply), body)
	return reply.Success
}

// entry returns an entry in JSON, with a term if the stage has terms.
func (p answer) entry(index int, fields string) string {
	if p.stage >= "07" {
		fields = `"Term":1000,` + fields
	}
	return fmt.Sprintf(`{"Index":%d,%s}`, index, fields)
}

func textOf(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(data)
}

func TestOldDirectoriesOpenWhole(t *testing.T) {
	eachAnswer(t, "04", func(t *testing.T, p answer) {
		s, dir := freeAddress(t), p.oldDirectory(t)
		p.run(t, s, dir, "GROUP=a")
		s.await(t, 200, "GET /kv")
		s.expect(t, 204, request{"PUT /kv/once", "Idempotency-Key: " + textOf(t, dir, "session") + "/1", "again"})
		assert.JSONEq(t, textOf(t, dir, "list.json"), s.await(t, 200, "GET /kv"))
		if p.stage == "shards" {
			s.await(t, 421, "GET /kv/tom") // it was frozen
		}
	})
}

func TestAFollowerTakesWhatAnOldLeaderSends(t *testing.T) {
	eachAnswer(t, "06", func(t *testing.T, p answer) {
		wal, dir := textOf(t, p.oldDirectory(t), "wal"), t.TempDir()
		lines := strings.Split(strings.TrimSpace(wal), "\n")
		s, _ := p.follower(t, dir)
		assert.True(t, s.accepts(t, "InstallSnapshot", `"LastIncluded":`+lines[0]))
		assert.True(t, s.accepts(t, "AppendEntries", `"PrevLogIndex":100,"Entries":[`+strings.Join(lines[1:], ",")+`]`))
		asArray := func(lines string) string { return "[" + strings.ReplaceAll(strings.TrimSpace(lines), "\n", ",") + "]" }
		assert.JSONEq(t, asArray(wal), asArray(textOf(t, dir, "wal")))
	})
}

func TestASecondStartChangesNothing(t *testing.T) {
	eachAnswer(t, "04", func(t *testing.T, p answer) {
		s, dir := freeAddress(t), t.TempDir()
		p.run(t, s, dir)
		s.await(t, 200, "GET /kv")
		writing := textOf(t, dir, "wal") + `{"Index":` // the first store is in the middle of a write
		require.NoError(t, os.WriteFile(filepath.Join(dir, "wal"), []byte(writing), 0o644))

		assert.EqualError(t, p.command(t.Context(), s, dir, nil).Run(), "exit status 1")
		if p.language != "javascript" || runtime.GOOS == "linux" { // elsewhere, JavaScript has no lock
			p.refuses(t, dir, "cannot lock DIR")
		}
		assert.Equal(t, writing, textOf(t, dir, "wal"))
	})
}

func TestJavaScriptAcknowledgesNothingInAReplacedLog(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts Node.js: FULL=1, or make languages")
	}
	s, dir := freeAddress(t), t.TempDir()
	newAnswer(t, "javascript", "08").run(t, s, dir)
	s.await(t, 200, "GET /kv")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "other"), []byte(textOf(t, dir, "wal")), 0o644))
	require.NoError(t, os.Rename(filepath.Join(dir, "other"), filepath.Join(dir, "wal")))
	status, _, _ := s.send(request{"PUT /kv/k", "", "1"})
	assert.Zero(t, status, "the store must end without an answer")
}

func TestOnlyWhatCanBeTornIsCut(t *testing.T) {
	eachAnswer(t, "04", func(t *testing.T, p answer) {
		old := textOf(t, p.oldDirectory(t), "wal")
		zeros := func(text string, from, to int) string {
			return text[:from] + strings.Repeat("\x00", to-from) + text[to:]
		}
		withLog := func(wal string) string {
			dir := p.oldDirectory(t)
			require.NoError(t, os.WriteFile(filepath.Join(dir, "wal"), []byte(wal), 0o644))
			return dir
		}
		damaged := map[string]string{
			"a zero at the end of a sector": zeros(old, 511, 512),
			"a zero at the start of one":    zeros(old, 512, 513),
			"a zero for the last newline":   zeros(old, len(old)-1, len(old)),
			"a bad line, then a torn tail":  old + "}\n{",
			"a hole in the first line":      zeros(old, 0, 512),
		}
		if p.stage >= "06" {
			damaged["half a snapshot"] = old[:200]
		}
		for name, wal := range damaged {
			t.Run(name, func(t *testing.T) {
				dir := withLog(wal)
				p.refuses(t, dir, "", "GROUP=a")
				assert.Equal(t, wal, textOf(t, dir, "wal"))
			})
		}

		longer, sector := old+`{"Index":`+strings.Repeat(" ", 2000)+"}\n", (len(old)/512+1)*512
		secondLine := strings.Index(old, "\n") + 1
		for name, wal := range map[string]string{
			"a write without its first sector":  zeros(longer, len(old), sector),
			"a write without its second sector": zeros(longer, sector, sector+512),
			"a zero for a line's brace":         zeros(old, secondLine, secondLine+1),
		} {
			t.Run(name, func(t *testing.T) {
				s, dir := freeAddress(t), withLog(wal)
				p.run(t, s, dir, "GROUP=a")
				assert.JSONEq(t, textOf(t, dir, "list.json"), s.await(t, 200, "GET /kv"))
			})
		}
	})
}

func TestWhatIsCutIsKept(t *testing.T) {
	eachAnswer(t, "04", func(t *testing.T, p answer) {
		dir := p.oldDirectory(t)
		wal := textOf(t, dir, "wal")
		lastLine := strings.LastIndex(wal[:len(wal)-1], "\n") + 1
		kept := ""
		for _, tail := range []string{
			wal[lastLine:len(wal)-1] + "\v",               // a flipped bit in the last newline
			strings.Repeat("\x00", 1024) + wal[lastLine:], // zeroed sectors before an entry
		} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, "wal"), []byte(wal[:lastLine]+tail), 0o644))
			s := freeAddress(t)
			ctx, kill := context.WithCancel(t.Context())
			defer kill()
			cmd := p.command(ctx, s, dir, []string{"GROUP=a"})
			var said strings.Builder
			cmd.Stderr = &said
			require.NoError(t, cmd.Start())
			s.await(t, 200, "GET /kv")
			kill()
			_ = cmd.Wait()
			kept += tail
			assert.Equal(t, kept, textOf(t, dir, "wal.cut"))
			assert.Contains(t, said.String(), fmt.Sprintf("moving %d bytes to wal.cut", len(tail)))
		}
	})
}

// Only the Go starts quickly enough to try every byte.
func TestNoSingleZeroCostsAWrite(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts a store a thousand times: FULL=1, or make languages")
	}
	p := newAnswer(t, "go", "06")
	dir := p.oldDirectory(t)
	wal := textOf(t, dir, "wal")
	for offset := range len(wal) {
		damaged := wal[:offset] + "\x00" + wal[offset+1:]
		require.NoError(t, os.WriteFile(filepath.Join(dir, "wal"), []byte(damaged), 0o644))
		// Without a port, it ends once it has opened its log.
		require.EqualError(t, p.command(t.Context(), ":", dir, nil).Run(), "exit status 1")
		require.Equal(t, damaged, textOf(t, dir, "wal"), "byte %d", offset)
	}
}

func TestEntriesThatCannotBeAppliedAreRefused(t *testing.T) {
	eachAnswer(t, "05", func(t *testing.T, p answer) {
		const put = `"Command":{"Op":"put","Key":"k","Value":"NDA="}`
		bad := []string{`null`, `7`, `{}`, p.entry(1, put), p.entry(3, put)}
		commands := []string{
			`{"Op":"get","Key":[]}`,
			`{"Op":"put","Key":"k","Value":40}`, `{"Op":"put","Key":"k","Value":"forty"}`,
			`{"Op":"put","Key":"k","Session":"s","Seq":"1"}`,
			`{"Op":"list","Key":"","After":1,"Limit":0}`,
			`{"Op":"txn","Txn":{"If":{},"Put":{"k":1},"Delete":[]}}`,
		}
		if p.language != "go" { // Go takes a missing field for zero, which it can apply
			bad = append(bad, p.entry(2, `"Value":"NDA="`))
			commands = append(commands, `null`, `{}`, `{"Op":"txn","Txn":{"Put":{"k":"1"}}}`)
		}
		if p.stage == "members" {
			commands = append(commands, `{"Op":"members"}`, `{"Op":"members","Value":"7"}`, `{"Op":"members","Value":"[[1]]"}`,
				`{"Op":"members","Value":"Nw=="}`) // 7, as Go spells it
		}
		if p.language == "python" {
			commands = append(commands, `{"Op":"txn","Txn":{"If":{},"Put":{"k":"\ud800"},"Delete":[]}}`)
		}
		if p.language == "python" && p.stage == "shards" {
			commands = append(commands, `{"Op":"step","Value":"x"}`)
		}
		for _, command := range commands {
			bad = append(bad, p.entry(2, `"Command":`+command))
		}

		dir := t.TempDir()
		s, _ := p.follower(t, dir)
		before := textOf(t, dir, "wal")
		for _, e := range bad {
			assert.False(t, s.accepts(t, "AppendEntries", `"LeaderCommit":2,"Entries":[`+p.entry(1, put)+","+e+"]"), e)
			require.Equal(t, before, textOf(t, dir, "wal"), e)
		}
		assert.True(t, s.accepts(t, "AppendEntries", `"LeaderCommit":1,"Entries":[`+p.entry(1, put)+"]"))
	})
}

func TestSnapshotsThatHoldNoStoreAreRefused(t *testing.T) {
	eachAnswer(t, "06", func(t *testing.T, p answer) {
		good := `{"Items":{"k":{"key":"k","value":"NDA=","version":1}},"Version":100,"Sessions":{}}` // as Go spells it
		if p.language == "javascript" {
			good = `{"items":[["k",{"key":"k","value":"NDA=","version":1}]],"version":100,"sessions":[]}`
		}
		last := func(snapshot string) string {
			return `"LastIncluded":` + p.entry(100, `"Command":{"Op":""},"Snapshot":`+snapshot)
		}
		dir := t.TempDir()
		s, stop := p.follower(t, dir)
		before := textOf(t, dir, "wal")
		bad := []string{
			`"LastIncluded":{}`, `"LastIncluded":` + p.entry(100, `"Command":{"Op":""}`),
			last(`[]`), last(`{"items":null}`), last(`{"sessions":null}`),
			last(strings.Replace(good, "NDA=", "forty", 1)),
			last(strings.Replace(good, "100", `"100"`, 1)),
			last(`null`), last(`{}`), last(`{"data":{"k":"NDA="}}`),
		}
		if p.language != "go" { // Go takes a missing field for zero
			bad = append(bad, last(strings.Replace(good, `"key":"k",`, "", 1)))
		}
		for _, fields := range bad {
			assert.False(t, s.accepts(t, "InstallSnapshot", fields), fields)
			require.Equal(t, before, textOf(t, dir, "wal"), fields)
		}
		require.True(t, s.accepts(t, "InstallSnapshot", last(good)))

		stop()
		p.run(t, s, dir, "GROUP=a")
		assert.Equal(t, "40", s.await(t, 200, "GET /kv/k"))
	})
}

func TestAFailedStartAsAGroupCanBeUndone(t *testing.T) {
	eachAnswer(t, "shards", func(t *testing.T, p answer) {
		s, dir := freeAddress(t), t.TempDir()
		stop := p.run(t, s, dir)
		s.await(t, 200, "GET /kv")
		s.expect(t, 204, request{"PUT /kv/tom", "", "40"})
		stop()

		busy := httptest.NewServer(nil)
		defer busy.Close()
		said, err := p.command(t.Context(), store(busy.Listener.Addr().String()), dir, []string{"GROUP=a"}).CombinedOutput()
		require.EqualError(t, err, "exit status 1")
		if p.language != "javascript" { // which takes its port first
			assert.Contains(t, string(said), "rename wal.old to wal")
			require.NoError(t, os.Rename(filepath.Join(dir, "wal.old"), filepath.Join(dir, "wal")))
		}
		p.run(t, s, dir)
		assert.Equal(t, "40", s.await(t, 200, "GET /kv/tom"))
	})
}

func TestABadParcelAndAnEmptySessionAreRefused(t *testing.T) {
	eachAnswer(t, "shards", func(t *testing.T, p answer) {
		a, b := freeAddress(t), freeAddress(t)
		p.run(t, a, t.TempDir(), "GROUP=a")
		p.run(t, b, t.TempDir(), "GROUP=b")
		a.await(t, 200, "GET /kv")
		b.await(t, 200, "GET /kv")
		a.expect(t, 410, request{"PUT /kv/tom", "Idempotency-Key: /1", "1"})
		a.expect(t, 204, request{"PUT /kv/tom", "Idempotency-Key: s/1", "40"})

		step := func(s store, do, value string) (reply struct {
			Status int
			Value  string
		}) {
			if p.language == "go" {
				value = base64.StdEncoding.EncodeToString([]byte(value))
			}
			body := s.expect(t, 200, request{"POST /rpc/Step", "", fmt.Sprintf(`{"Do":%q,"Shard":"t","Move":1,"Value":%q}`, do, value)})
			require.NoError(t, json.Unmarshal([]byte(body), &reply), body)
			return reply
		}
		parcel := step(a, "freeze", "").Value
		changes := [][2]string{
			{"NDA=", "forty"},
			{`"tom"`, `"ann"`},
			{`"Items"`, `"Things"`},
			{`"Status":200`, `"Status":"200"`},
			{`"Version":1,`, `"Version":` + strings.Repeat("9", 4300) + ","},
			{"NDA=", strings.Repeat("A", 4<<20)},
		}
		if p.language == "go" {
			text, err := base64.StdEncoding.DecodeString(parcel)
			require.NoError(t, err)
			parcel = string(text)
		}
		for _, change := range changes {
			require.Contains(t, parcel, change[0])
			assert.Equal(t, 400, step(b, "install", strings.Replace(parcel, change[0], change[1], 1)).Status, "%.40s", change[1])
		}
		assert.Equal(t, 200, step(b, "install", parcel).Status)
		assert.Equal(t, "40", b.await(t, 200, "GET /kv/tom"))
	})
}

// The test plays both followers. One accepts everything, and the other hangs up on every message.
func TestASilentPeerGetsOnlyHeartbeats(t *testing.T) {
	eachAnswer(t, "05", func(t *testing.T, p answer) {
		var heartbeats, others atomic.Int32
		var isBack atomic.Bool
		accept := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"Success":true}`) }
		live := httptest.NewServer(http.HandlerFunc(accept))
		t.Cleanup(live.Close)
		silent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var args struct{ Entries []any }
			_ = json.NewDecoder(r.Body).Decode(&args) // the leader may be killed in the middle
			if len(args.Entries) > 0 {
				others.Add(1)
			} else if r.URL.Path == "/rpc/AppendEntries" {
				heartbeats.Add(1)
			}
			if !isBack.Load() {
				panic(http.ErrAbortHandler)
			}
			accept(w, r)
		}))
		t.Cleanup(silent.Close)
		reaches := func(count *atomic.Int32, want int32) {
			require.Eventually(t, func() bool { return count.Load() >= want }, time.Minute, 10*time.Millisecond)
		}

		s := freeAddress(t)
		p.run(t, s, t.TempDir(), "ID=1", fmt.Sprintf("PEERS=2=%s,3=%s", live.Listener.Addr(), silent.Listener.Addr()))
		s.await(t, 200, "GET /kv")
		reaches(&heartbeats, heartbeats.Load()+10)
		sent := others.Load()
		assert.LessOrEqual(t, sent, int32(1), "one message may go out before the leader knows")
		isBack.Store(true)
		reaches(&others, sent+1)
	})
}

// One follower accepts everything. The other refuses everything, as one of another group does.
func TestARefusedSnapshotIsNotSentOnEveryTick(t *testing.T) {
	eachAnswer(t, "06", func(t *testing.T, p answer) {
		var heartbeats, snapshots atomic.Int32
		live := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"Success":true}`) }))
		t.Cleanup(live.Close)
		stranger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/rpc/InstallSnapshot" {
				snapshots.Add(1)
			} else if snapshots.Load() > 0 {
				heartbeats.Add(1)
			}
			fmt.Fprint(w, `{"Success":false}`)
		}))
		t.Cleanup(stranger.Close)
		p.run(t, freeAddress(t), p.oldDirectory(t), "GROUP=a", "ID=1", fmt.Sprintf("PEERS=2=%s,3=%s", live.Listener.Addr(), stranger.Listener.Addr()))
		require.Eventually(t, func() bool { return snapshots.Load() >= 2 && heartbeats.Load() >= 10 }, time.Minute, 10*time.Millisecond)
		assert.Less(t, snapshots.Load(), heartbeats.Load()/2)
	})
}

func TestPythonKeepsTextAtItsSize(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts Python: FULL=1, or make languages")
	}
	const script = `
import json, server
assert len(server.to_json("\x7f" * 1000)) == 1003
for text in "käse", "\ud800", "\\\udfff":
    assert json.loads(server.to_json(text).decode()) == text
`
	cmd := exec.CommandContext(t.Context(), program(t, "python")[0], "-B", "-c", script)
	cmd.Dir = "python"
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)
}

func TestPythonSaysWhyAMessageIsNotUnderstood(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts Python: FULL=1, or make languages")
	}
	const script = `
from dataclasses import make_dataclass
import server

def message(name, default):
    return make_dataclass("Args", [(name, object, default)])

Reply = message("Got", None)
server.handle("Optional", message("Entry", None), lambda args: Reply(args.Entry))
server.handle("Number", message("Entry", 0), lambda args: Reply(args.Entry))
server.handle("Misspelt", message("prev_log_index", 0), lambda args: Reply(args.prev_log_index))
node = server.Server(0, None)
server.go(node.serve_forever)
addr = "%s:%d" % node.server_address

for _ in range(3):
    entry = message("Entry", None)({"Index": 1})
    assert server.rpc(addr, "Optional", entry, Reply) == Reply({"Index": 1})
    assert server.rpc(addr, "Number", entry, Reply) is None
    assert server.rpc(addr, "Missing", entry, Reply) is None
    assert server.rpc(addr, "Optional", entry, message("Got", False)) is None
    assert server.rpc(addr, "Misspelt", message("PrevLogIndex", 7)(), Reply) == Reply(0)
`
	cmd := exec.CommandContext(t.Context(), program(t, "python")[0], "-B", "-c", script)
	cmd.Dir = "python"
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)
	assert.Regexp(t, `^Number to \S+ failed: it answered 400: Entry has the wrong type: want int
Missing to \S+ failed: it answered 404: Not Found
Optional to \S+ failed: Got has the wrong type: want bool
PrevLogIndex is ignored, because Args spells it prev_log_index
$`, string(said), "each reason is given once")
}

func TestPythonListsAPrefixThatIsNotPercentEncoded(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts Python: FULL=1, or make languages")
	}
	s := start(t, program(t, "python"))
	for _, key := range []string{"voilà", "Åsa", "хлеб"} { // each has a byte that is a space in Latin-1
		s.expect(t, 204, request{"PUT /kv/" + key, "", "1"})
		var page struct{ Items []struct{ Key string } }
		require.NoError(t, json.Unmarshal([]byte(s.expect(t, 200, request{line: "GET /kv?prefix=" + key})), &page))
		assert.Equal(t, []struct{ Key string }{{key}}, page.Items)
	}
}

func TestPythonEndsQuietlyAtCtrlC(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts Python: FULL=1, or make languages")
	}
	python := program(t, "python")[0]
	for _, file := range []string{"python/main.py", "members/python/main.py", "shards/python/main.py", "../../exercises/your-own-store/store.py"} {
		s := freeAddress(t)
		cmd := shardsProgram{args: []string{python, file}}.command(t.Context(), s, t.TempDir(), nil)
		var said strings.Builder
		cmd.Stderr = &said
		require.NoError(t, cmd.Start())
		s.await(t, 404, "GET /kv/Åsa")
		require.NoError(t, cmd.Process.Signal(os.Interrupt))
		assert.EqualError(t, cmd.Wait(), "signal: interrupt", file)
		assert.Empty(t, said.String(), file)
	}
}

// A mock plays the Mac.
func TestPythonFallsBackToFsyncOnlyWhereThereIsNoFullSync(t *testing.T) {
	const script = `
import errno, fcntl, os, sys, wal
from unittest import mock
sys.platform, fcntl.F_FULLFSYNC = "darwin", 51
for error in None, OSError(errno.ENOTSUP, ""), OSError(errno.EIO, ""):
    fcntl.fcntl, os.fsync = mock.Mock(side_effect=error), mock.Mock()
    try:
        wal.sync(0)
        print("fsync" if os.fsync.called else "full")
    except OSError:
        print("error")
`
	if !slow.Full() {
		t.Skip("starts Python: FULL=1, or make languages")
	}
	for _, stage := range stagesWithALog {
		p := newAnswer(t, "python", stage)
		cmd := exec.CommandContext(t.Context(), p.args[0], "-B", "-c", script)
		cmd.Dir = filepath.Dir(p.args[1])
		said, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", said)
		assert.Equal(t, "full\nfsync\nerror\n", string(said), stage)
	}
}

func TestPythonChecksASnapshotOnceAndWithoutTheLock(t *testing.T) {
	const script = `
import os, sys, messages, node, schema, server, wal
os.chdir(sys.argv[1])
n = node.Node(*server.cluster())
check = schema.checked_fields

def watched(kind, value):
    if kind is server.Item:
        print("locked" if n.mu.locked() else "unlocked")
    return check(kind, value)

schema.checked_fields = watched
items = {"k": {"key": "k", "value": "NDA=", "version": 1}}
first = wal.placeholder() | {"Index": 100, "Snapshot": {"items": items}}
assert n.install_snapshot(messages.InstallSnapshotArgs(LastIncluded=first)).Success
assert (n.commit_index, n.store.items) == (100, items)
n.store.items.clear()
assert n.log.first()["Snapshot"]["items"], "the store must be a copy"
`
	if !slow.Full() {
		t.Skip("starts Python: FULL=1, or make languages")
	}
	for _, stage := range []string{"06", "07", "08", "members", "shards"} {
		p := newAnswer(t, "python", stage)
		cmd := exec.CommandContext(t.Context(), p.args[0], "-B", "-c", script, t.TempDir())
		cmd.Dir = filepath.Dir(p.args[1])
		said, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", said)
		assert.Equal(t, "unlocked\n", string(said), stage)
	}
}
