package lab_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

// build builds a step's program and returns its path.
func build(t *testing.T, step string) string {
	if !slow.Full() {
		t.Skip("builds and runs a step: FULL=1")
	}
	program := filepath.Join(t.TempDir(), step)
	out, err := exec.Command("go", "build", "-o", program, "../../steps/"+step).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return program
}

// send sends a request without following redirects. It returns the status and the body.
func send(t *testing.T, method, url string) string {
	req, err := http.NewRequest(method, url, nil)
	require.NoError(t, err)
	resp, err := http.DefaultTransport.RoundTrip(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return resp.Status + " " + string(body)
}

// soon waits until the text that f returns contains want.
func soon(t *testing.T, want string, f func() string) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); !strings.Contains(f(), want); <-time.After(50 * time.Millisecond) {
		require.True(t, time.Now().Before(end), "%q is missing from %s", want, f())
	}
}

func TestAnOperatorIsLedOutOfALostMajority(t *testing.T) {
	for _, c := range []struct {
		step, by string
		nodes    int
	}{
		{"07-failover", "election", 3},
		{"07-failover", "controlplane", 4},
		{"08-transactions", "election", 3},
	} {
		t.Run(c.step+" "+c.by, func(t *testing.T) {
			t.Parallel()
			config := lab.Config{Program: build(t, c.step), Args: []string{"-failover", c.by}, Dir: t.TempDir(), Nodes: c.nodes, Level: lab.Elects}
			id := loseMajority(t, config)

			// The flag is in every node's service file from now on, and n3 returns with its data.
			config.Program = withFlag(t, config.Program, "-force-new-cluster n2:"+id)
			require.NoError(t, os.RemoveAll(filepath.Join(config.Dir, "n1")))
			for _, logged := range []string{"are lost, even if they were acknowledged", "does nothing and can be removed"} {
				nodes := startInDir(t, config)
				soon(t, "200 OK", func() string { return send(t, "GET", nodes.URLs()[1]+"/kv/k") })
				require.Contains(t, logOf(t, config, "n2"), logged)
				require.NotContains(t, logOf(t, config, "n3"), "has left cluster")
				require.NoError(t, nodes.Close())
			}
		})
	}
}

// loseMajority writes a key, kills n1 and n3, checks what n2 says then, and returns the cluster's ID.
func loseMajority(t *testing.T, config lab.Config) string {
	nodes, err := lab.Start(t.Context(), config)
	require.NoError(t, err)
	defer nodes.Close()
	n1, n2 := nodes.URLs()[0], nodes.URLs()[1]

	soon(t, "204", func() string { return send(t, "PUT", n1+"/kv/k") })
	soon(t, "200 OK", func() string { return send(t, "GET", n2+"/kv/k?read=stale") })
	var status struct{ Cluster string }
	require.NoError(t, json.Unmarshal([]byte(get(t, n2+"/status")), &status))

	require.NoError(t, nodes.Kill(3))
	require.NoError(t, nodes.Kill(1))
	advice := "-force-new-cluster NODE:" + status.Cluster
	soon(t, advice, func() string { return logOf(t, config, "n2") })
	require.Contains(t, send(t, "PUT", n2+"/kv/k"), "no-leader", "it must not redirect to a dead node")
	require.Contains(t, send(t, "POST", n2+"/promote"), advice)
	return status.Cluster
}

// withFlag returns a program that passes flag to every node.
func withFlag(t *testing.T, program, flag string) string {
	text := "#!/bin/sh\nexec '" + program + "' \"$@\" " + flag + "\n"
	require.NoError(t, os.WriteFile(program+".sh", []byte(text), 0o700))
	return program + ".sh"
}

func logOf(t *testing.T, config lab.Config, node string) string {
	return testdir.Text(t, filepath.Join(config.Dir, node+".log"))
}

func TestAnOldMemberIsToldHowToRejoin(t *testing.T) {
	c := exec.Command(build(t, "07-failover"), "-dir", t.TempDir(), "-election-timeout", "1500ms")
	c.Stdin = strings.NewReader("put k v\nforce-new-cluster 1\npause 2\nkill 3\nforce-new-cluster 1\nstart 2\npromote 2\nvoter 2\nkill 2\nwipe 2\nstart 2\nvoter 2\nget k\n")
	out, _ := c.CombinedOutput() // the exit status is 1, because three lines are refused
	for _, want := range []string{
		"a majority of the voters is running",
		"n1 is the leader and only member of a new cluster",
		"n2 is running", // it had been paused, so the new cluster must have stopped it
		"stop n2, start it with an empty directory",
		"n2 has the data of another cluster",
		"voters: n1, n2;",
		`"v", version`,
	} {
		require.Contains(t, string(out), want)
	}
}

// The end of the log of n1, which led, has rotted and n2 is dead, so a majority runs and elects nobody.
func TestAnOperatorIsToldWhyATornLogElectsNobody(t *testing.T) {
	config := lab.Config{Program: build(t, "07-failover"), Dir: t.TempDir(), Nodes: 3, Level: lab.Elects}
	nodes := startInDir(t, config)
	soon(t, "204", func() string { return send(t, "PUT", nodes.URLs()[0]+"/kv/k") })
	require.NoError(t, nodes.Kill(2))
	require.NoError(t, nodes.Kill(1))

	journals, err := filepath.Glob(filepath.Join(config.Dir, "n1", "*.journal"))
	require.NoError(t, err)
	require.NotEmpty(t, journals)
	last := journals[len(journals)-1]
	content, err := os.ReadFile(last)
	require.NoError(t, err)
	content[len(content)-1] ^= 1
	require.NoError(t, os.WriteFile(last, content, 0o600))
	require.NoError(t, nodes.Start(t.Context(), 1))

	status := func() string { return get(t, nodes.URLs()[0]+"/status") }
	soon(t, "its vote does not count towards a quorum", status)
	require.Contains(t, status(), "-force-new-cluster")
	require.Contains(t, send(t, "POST", nodes.URLs()[2]+"/promote"), "with intact logs, or else all of them")
}
