package scratch_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/harness/util/slow"
)

// These tests make an operator's slips with our answer to shards, in each language.
//
// shards/testdata/9bce0d2d holds directories whose logs name no owner. Shard t has moved from a to b.
// Group a has a snapshot, and b's log holds a put of ann that got 421.

func TestShardsSurviveAnOperatorsSlips(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts stores in each language: FULL=1, or make languages")
	}
	for _, language := range []string{"go", "python", "javascript"} {
		t.Run(language, func(t *testing.T) {
			p := shardsProgram{programIn(t, "shards", "shards", language), language}
			t.Run("old directories open and learn their owners", p.opensOldDirectories)
			t.Run("a move passes no wrong address", p.movesOnlyToTheGroupAskedFor)
			t.Run("a client cannot write a plan", p.keepsItsPlans)
			t.Run("a replacement without GROUP stays out", p.keepsAStrangerOut)
		})
	}
}

type shardsProgram struct {
	args     []string
	language string
}

func (p shardsProgram) opensOldDirectories(t *testing.T) {
	old := t.TempDir()
	require.NoError(t, os.CopyFS(old, os.DirFS("shards/testdata/9bce0d2d/"+p.language)))
	dirA, dirB, dirMap := filepath.Join(old, "a"), filepath.Join(old, "b"), filepath.Join(old, "map")
	p.refuses(t, dirA, "belongs to a group")
	p.refuses(t, dirB, "belongs to a group")

	a, b, m := freeAddress(t), freeAddress(t), freeAddress(t)
	routes := fmt.Sprintf("ROUTES=a=%s,b=%s", a, b)
	stops := []func(){p.run(t, a, dirA, "GROUP=a"), p.run(t, b, dirB, "GROUP=b"), p.run(t, m, dirMap, routes)}
	assert.Equal(t, "100", a.await(t, 200, "GET /kv/ann"))
	assert.Equal(t, "130", a.await(t, 200, "GET /kv/amy"))
	assert.Equal(t, "110", b.await(t, 200, "GET /kv/tom"))
	a.await(t, 421, "GET /kv/tom")
	b.await(t, 421, "GET /kv/ann")
	m.await(t, 200, "GET /kv/t")
	assert.Contains(t, m.move(t, "a"), `"Status":200`)
	assert.Equal(t, "120", a.await(t, 200, "GET /kv/tim"))

	for _, stop := range stops {
		stop()
	}
	p.refuses(t, dirB, "belongs to group b")
	p.refuses(t, dirB, "belongs to group b", "GROUP=a")
	p.refuses(t, dirA, "belongs to group a", routes)
	p.refuses(t, dirMap, "belongs to the shard map", "GROUP=a")
}

func (p shardsProgram) movesOnlyToTheGroupAskedFor(t *testing.T) {
	a, b, c, m, dirMap := freeAddress(t), freeAddress(t), freeAddress(t), freeAddress(t), t.TempDir()
	p.run(t, a, t.TempDir(), "GROUP=a")
	p.run(t, b, t.TempDir(), "GROUP=b")
	p.run(t, c, t.TempDir(), "GROUP=c")
	stop := p.run(t, m, dirMap, fmt.Sprintf("ROUTES=a=%s,b=%s", a, c))
	for _, s := range []store{a, b, c, m} {
		s.await(t, 200, "GET /kv")
	}
	a.expect(t, 204, request{"PUT /kv/tom", "", "100"})
	assert.Contains(t, m.move(t, "b"), `"Status":500`)
	c.await(t, 421, "GET /kv/tom")

	stop()
	routes := fmt.Sprintf("ROUTES=a=%s,b=%s,c=%s", a, b, c)
	stop = p.run(t, m, dirMap, routes)
	m.await(t, 200, "GET /kv")
	assert.Contains(t, m.move(t, "b"), `"Status":200`)
	assert.Equal(t, "100", b.await(t, 200, "GET /kv/tom"))

	stop()
	p.run(t, m, t.TempDir(), routes) // a map that believes t to be at a
	m.await(t, 200, "GET /kv")
	assert.Contains(t, m.move(t, "a"), `"Status":500`)
	assert.Contains(t, m.move(t, "b"), `"Status":200`)
	assert.Contains(t, m.move(t, "c"), `"Status":200`)
	assert.Equal(t, "100", c.await(t, 200, "GET /kv/tom"))
}

func (p shardsProgram) keepsItsPlans(t *testing.T) {
	m, dir := freeAddress(t), t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("shards/testdata/9bce0d2d/"+p.language+"/map")))
	p.run(t, m, dir, "ROUTES=a="+string(freeAddress(t)))
	plan := m.await(t, 200, "GET /kv/t")
	m.expect(t, 400, request{"PUT /kv/t", "", "100"})
	m.expect(t, 400, request{"DELETE /kv/t", "", ""})
	m.expect(t, 400, request{"POST /txn", "", `{"put":{"t":"100"}}`})
	m.expect(t, 400, request{"POST /txn", "", `{"delete":["t"]}`})
	m.expect(t, 204, request{"PUT /kv/tom", "", "100"})
	assert.Equal(t, plan, m.await(t, 200, "GET /kv/t"))
}

func (p shardsProgram) keepsAStrangerOut(t *testing.T) {
	s, dir, peers := freeAddress(t), t.TempDir(), []string{"ID=3", "PEERS=1=" + string(freeAddress(t))}
	const fromB = `{"Term":1000,"CandidateID":1,"Group":"b"}`
	stop := p.run(t, s, dir, peers...)
	s.await(t, 503, "GET /kv/tom")
	for _, name := range []string{"AppendEntries", "InstallSnapshot", "RequestVote"} {
		assert.JSONEq(t, `{"Term":0,"Success":false}`, s.expect(t, 200, request{"POST /rpc/" + name, "", fromB}), name)
	}

	stop()
	p.run(t, s, dir, append(peers, "GROUP=b")...)
	s.await(t, 503, "GET /kv/tom")
	assert.Contains(t, s.expect(t, 200, request{"POST /rpc/AppendEntries", "", fromB}), `"Success":true`)
}

func (p shardsProgram) command(ctx context.Context, at store, dir string, env []string) *exec.Cmd {
	_, port, _ := net.SplitHostPort(string(at))
	cmd := exec.CommandContext(ctx, p.args[0], p.args[1:]...)
	cmd.Env = slices.Concat(os.Environ(), []string{"PORT=" + port, "DIR=" + dir, "PEERS=", "GROUP=", "ROUTES=", "PYTHONDONTWRITEBYTECODE=1"}, env)
	return cmd
}

// run starts a node, which runs until stop is called or the test ends.
func (p shardsProgram) run(t *testing.T, at store, dir string, env ...string) (stop func()) {
	t.Helper()
	ctx, kill := context.WithCancel(t.Context())
	cmd := p.command(ctx, at, dir, env)
	cmd.Stderr = t.Output()
	stop = func() {
		kill()
		_ = cmd.Wait()
	}
	t.Cleanup(stop)
	require.NoError(t, cmd.Start())
	return stop
}

// refuses checks that a node does not start on dir, and says why.
func (p shardsProgram) refuses(t *testing.T, dir, why string, env ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	said, err := p.command(ctx, freeAddress(t), dir, env).CombinedOutput()
	assert.EqualError(t, err, "exit status 1")
	assert.Contains(t, string(said), why)
}

// await repeats a request until it gets the status want, and returns the body.
func (s store) await(t *testing.T, want int, line string) string {
	t.Helper()
	require.Eventually(t, func() bool {
		status, _, _ := s.send(request{line: line})
		return status == want
	}, time.Minute, 20*time.Millisecond, "%s never gets %d", line, want)
	return s.expect(t, want, request{line: line})
}

// move asks a shard map to move shard t.
func (s store) move(t *testing.T, to string) string {
	t.Helper()
	return s.expect(t, 200, request{"POST /rpc/Move", "", fmt.Sprintf(`{"Shard":"t","To":%q}`, to)})
}

func freeAddress(t *testing.T) store {
	t.Helper()
	return store(labtest.FreeAddress(t))
}
