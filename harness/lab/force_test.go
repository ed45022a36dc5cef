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
)

// build builds a step's program and returns its path.
func build(t *testing.T, step string) string {
	if testing.Short() {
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

			// Only n2 has any data, and the flag is in every server's service file from now on.
			config.Program = withFlag(t, config.Program, "-force-new-cluster "+id)
			for _, gone := range []string{"n1", "n3"} {
				require.NoError(t, os.RemoveAll(filepath.Join(config.Dir, gone)))
			}
			for _, logged := range []string{"are lost, even if they were acknowledged", "does nothing and can be removed"} {
				nodes, err := lab.Start(t.Context(), config)
				require.NoError(t, err)
				t.Cleanup(func() { nodes.Close() })
				soon(t, "200 OK", func() string { return send(t, "GET", nodes.URLs()[1]+"/kv/k") })
				require.Contains(t, logOf(t, config, "n2"), logged)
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
	advice := "-force-new-cluster " + status.Cluster
	soon(t, advice, func() string { return logOf(t, config, "n2") })
	require.Contains(t, send(t, "PUT", n2+"/kv/k"), "no-leader", "it must not redirect to a dead node")
	require.Contains(t, send(t, "POST", n2+"/promote"), advice)
	return status.Cluster
}

// withFlag returns a program that passes flag to every node but n4, the control plane.
func withFlag(t *testing.T, program, flag string) string {
	text := "#!/bin/sh\ncase \"$*\" in *'-id 4 '*) ;; *) set -- \"$@\" " + flag + ";; esac\nexec '" + program + "' \"$@\"\n"
	require.NoError(t, os.WriteFile(program+".sh", []byte(text), 0o700))
	return program + ".sh"
}

func logOf(t *testing.T, config lab.Config, node string) string {
	text, err := os.ReadFile(filepath.Join(config.Dir, node+".log"))
	require.NoError(t, err)
	return string(text)
}

func TestAnOldMemberIsToldHowToRejoin(t *testing.T) {
	c := exec.Command(build(t, "07-failover"), "-dir", t.TempDir(), "-election-timeout", "1500ms")
	c.Stdin = strings.NewReader("put k v\nforce-new-cluster 1\nkill 2\nkill 3\nforce-new-cluster 1\nstart 2\npromote 2\nkill 2\nwipe 2\nstart 2\nvoter 2\nget k\n")
	out, _ := c.CombinedOutput() // the exit status is 1, because two lines are refused
	for _, want := range []string{
		"a majority of the voters is running",
		"n1 leads a new cluster, alone",
		"stop n2, start it with an empty directory",
		"n1, n2 count",
		`"v", version`,
	} {
		require.Contains(t, string(out), want)
	}
}
