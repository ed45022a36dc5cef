package lab_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

// olderRelease knows nothing of leaving leaders, or of the entry "unasked 2pc".
const olderRelease = "1293bc92f456bc5ac63529e6215de244ef454473"

// This test follows docs/upgrading.md.
func TestNodesOfAnOlderReleaseRunBesideTodays(t *testing.T) {
	failover, transactions := buildBoth(t, "07-failover"), buildBoth(t, "08-transactions")
	for name, p := range map[string]programs{"07": failover, "08": transactions} {
		t.Run(name+" with elections", func(t *testing.T) {
			upgradeOneByOne(startOlder(t, p, 3, "election"))
		})
		t.Run(name+" with the control plane first", func(t *testing.T) {
			c := startOlder(t, p, 4, "controlplane")
			c.restart(plane, p.today)
			upgradeOneByOne(c)
		})
		t.Run(name+" with the control plane last", func(t *testing.T) {
			c := startOlder(t, p, 4, "controlplane")
			upgradeOneByOne(c)
			c.restart(plane, p.today)
			c.write(1)
		})
		t.Run(name+" with an older node that was removed", func(t *testing.T) {
			failOverPastRemovedNode(startOlder(t, p, 5, "controlplane"))
		})
	}
}

// plane is the number of the control plane.
const plane = 4

// upgradeOneByOne makes each release lead, with only the other for its quorum.
func upgradeOneByOne(c *mixedCluster) {
	c.write(1)
	c.restart(3, c.today)
	c.kill(2)
	c.write(1)
	c.expectLeader(1)

	c.kill(1)
	c.start(2, c.older) // it lacks the last write, so it cannot win
	c.expectLeader(3)
	c.write(3)

	c.start(1, c.today)
	c.restart(2, c.today)
	c.kill(3)
	c.write(2)
	c.start(3, c.today)
}

// failOverPastRemovedNode removes n2 while n5 is away, so that n5 still counts on its vote. Today's n2
// could then lead until n5 knows better. The older n2 would go on leading, and count its own disk.
func failOverPastRemovedNode(c *mixedCluster) {
	c.restart(plane, c.today)
	c.write(1)
	c.kill(5)
	soon(c.t, "200 OK", func() string { return c.ask(1, "DELETE", "/members/2", "") })
	for _, id := range []int{2, 3} {
		soon(c.t, "[{n1} {n3} {n5}]", func() string { return c.members(id) })
	}

	c.kill(1)
	c.start(5, c.older)
	c.expectLeader(3) // its log is the same as n2's, and between equal logs the lower number would win
	c.write(3)
}

// programs are a step as an older release has it, and as it is today.
type programs struct{ older, today string }

func buildBoth(t *testing.T, step string) programs {
	p := programs{older: filepath.Join(t.TempDir(), step), today: build(t, step)}
	if exec.Command("git", "cat-file", "-e", olderRelease).Run() != nil {
		t.Skipf("needs the commit of the last release, %.8s. In a shallow clone: git fetch --unshallow", olderRelease)
	}
	const script = `git -C ../.. archive "$0" go.mod go.sum steps harness | tar -xf - -C "$1"; cd "$1"; go build -trimpath -buildvcs=false -o "$2" "./steps/$3"`
	out, err := exec.Command("sh", "-ec", script, olderRelease, t.TempDir(), p.older, step).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return p
}

// mixedCluster is a cluster in which each node may run either program.
type mixedCluster struct {
	programs
	t       *testing.T
	nodes   *lab.Cluster
	link    string // the program that the next node starts with
	port    int    // n1's
	written int    // how many keys have been acknowledged
}

// startOlder starts a cluster in which every node runs the older program.
func startOlder(t *testing.T, p programs, nodes int, failover string) *mixedCluster {
	c := &mixedCluster{programs: p, t: t, link: filepath.Join(t.TempDir(), "node"), port: freeBlock()}
	require.NoError(t, os.Symlink(p.older, c.link))

	var err error
	c.nodes, err = lab.Start(t.Context(), lab.Config{
		Program: c.link, Dir: t.TempDir(), Nodes: nodes, Port: c.port, Known: true, Level: lab.Elects,
		Args: []string{"-failover", failover, "-election-timeout", "1500ms"},
	})
	require.NoError(t, err)
	t.Cleanup(func() { c.nodes.Close() })
	require.NoError(t, c.nodes.Settle(t.Context()))
	return c
}

func (c *mixedCluster) kill(id int) { require.NoError(c.t, c.nodes.Kill(id)) }

func (c *mixedCluster) start(id int, program string) {
	require.NoError(c.t, os.Remove(c.link))
	require.NoError(c.t, os.Symlink(program, c.link))
	require.NoError(c.t, c.nodes.Start(c.t.Context(), id))
}

func (c *mixedCluster) restart(id int, program string) {
	c.kill(id)
	c.start(id, program)
}

func (c *mixedCluster) ask(id int, method, path, body string) string {
	return askAt(c.t, c.port+id-1, method, path, body)
}

// members returns the members that the log of a node names.
func (c *mixedCluster) members(id int) string {
	var status struct{ Members []struct{ ID string } }
	require.NoError(c.t, json.Unmarshal([]byte(get(c.t, urlOf(c.port+id-1)+"/status")), &status))
	return fmt.Sprint(status.Members)
}

func (c *mixedCluster) expectLeader(id int) {
	c.t.Helper()
	soon(c.t, `"role":"leader"`, func() string { return c.ask(id, "GET", "/status", "") })
}

// write puts one more key, asking the node id first, and checks that all earlier keys are still there.
func (c *mixedCluster) write(id int) {
	c.t.Helper()
	c.written++
	soon(c.t, "204 No Content", func() string { return c.ask(id, "PUT", fmt.Sprint("/kv/k", c.written), fmt.Sprint("v", c.written)) })
	for n := 1; n <= c.written; n++ {
		soon(c.t, fmt.Sprint("200 OK v", n), func() string { return c.ask(id, "GET", fmt.Sprint("/kv/k", n), "") })
	}
}
