package lab_test

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

// What people type into the steps' programs, in one sitting per step, and the answers they get.
// Anything that differs from run to run is masked.
func TestConversationsWithTheSteps(t *testing.T) {
	if !slow.Full() {
		t.Skip("builds and runs three steps: FULL=1")
	}
	bin := t.TempDir() + "/"
	out, err := exec.Command("go", "build", "-o", bin, "../../steps/05-replication", "../../steps/06-catchup", "../../steps/07-failover").CombinedOutput()
	require.NoError(t, err, "%s", out)
	masks := regexp.MustCompile(`http://\S+|entry \d+|version \d+|term \d+|[0-9.]+ s\b|^\d+ writes|n\d took over`)
	for step, talk := range map[string]string{
		"05-replication": `
> put k old
ok, _
> kill leader
n1 is down
> promote longest
n2 is now the leader, in _
> start 1
n1 is running
> promote 3
n3 is now the leader, in _
> get k
"old", _
`,
		"06-catchup": `
> put k v
ok, _
> add
n4 is running, at _
n4 has caught up with _, after _
> kill 4
n4 is down
> start 4
n4 is running
`,
		"07-failover": `
> promote 2
n2 is now the leader, in _
> load 2
2 clients are writing; "load off" stops them
> replace leader
error: n2 is the leader; hand over to another node first, with "promote N"
> replace 1
n4 is running, at _
voters: n1, n2, n3, n4; a write needs a quorum of 3
n1 is no longer a member
voters: n2, n3, n4; a write needs a quorum of 2
> add
n5 is running, at _
n5 has caught up with _, after _
> voter 5
voters: n2, n3, n4, n5; a write needs a quorum of 3
> remove 5
n5 is no longer a member
voters: n2, n3, n4; a write needs a quorum of 2
> start 5
n5 is running
> voter 5
voters: n2, n3, n4, n5; a write needs a quorum of 3
> remove 5
n5 is no longer a member
voters: n2, n3, n4; a write needs a quorum of 2
> load off
_ were acknowledged in _; the longest gap was _
no acknowledged write was lost
> cut 2 3
n2 is cut off from n3
n2 is still the leader: it can reach a quorum of the voters
> cut leader
n2 is cut off from n1, n3, n4, n5
n2 was leader; _ in _, after _
`,
	} {
		t.Run(step, func(t *testing.T) { // one after another: the steps' default ports overlap
			var typed, heard []string
			for _, line := range strings.Split(strings.TrimSpace(talk), "\n") {
				if word, ok := strings.CutPrefix(line, "> "); ok {
					typed = append(typed, word)
				} else {
					heard = append(heard, line)
				}
			}
			args := []string{"-dir", filepath.Join(t.TempDir(), step)}
			if step >= "07" { // a busy machine can silence a leader for the usual half second
				args = append(args, "-election-timeout", "1500ms")
			}
			if step < "06" { // otherwise either follower may have less than the other
				args = append(args, "-acks", "all")
			}
			c := exec.Command(bin+step, args...)
			c.Stdin = strings.NewReader(strings.Join(typed, "\n"))
			var log bytes.Buffer
			c.Stderr = &log
			out, _ := c.Output() // the exit status is 1 if any line got an error
			lines := strings.Split(strings.TrimSpace(string(out)), "\n")
			for i := range lines {
				lines[i] = masks.ReplaceAllString(lines[i], "_")
			}
			require.Equal(t, heard, lines, "%s", &log)
		})
	}
}

func TestKillSaysNoLeaderOnlyWhereALeaderNeedsAQuorum(t *testing.T) {
	program := filepath.Join(t.TempDir(), "step")
	out, err := exec.Command("go", "build", "-o", program, "../../steps/07-failover").CombinedOutput()
	require.NoError(t, err, "%s", out)
	for mode, want := range map[string]string{"any": "took over", "leases": "no leader: 1 of 3 is not a quorum"} {
		step := exec.CommandContext(t.Context(), program, "-failover", "controlplane", "-mode", mode, "-dir", t.TempDir())
		step.Stdin = strings.NewReader("put a 1\nkill 2\nkill leader\n")
		out, err := step.CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Contains(t, string(out), want)
	}
}
