package material

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

const (
	laptopsPage = repository + "/docs/running.md"

	// roomVariable is set once the test runs in its own namespaces. It names the laptops' directory.
	roomVariable = "ZEYRHO_TEST_ROOM"
)

// direction matches a comment that says what happens next on the page, such as “2 types”, and the
// first block before the next comment, if there is one.
var direction = regexp.MustCompile("(?s)<!-- laptops: (?:(\\d) )?(.*?) -->(?:[^<]*?```\\w+\n(.*?)```)?")

func TestAWriteSurvivesThePulledCableAndTheOldLeaderRejoins(t *testing.T) {
	if !slow.Full() {
		t.Skip("builds zeyrho and waits for two timeouts: FULL=1")
	}
	dir := os.Getenv(roomVariable)
	if dir == "" {
		runInOwnNamespaces(t)
		return
	}
	r := newRoom(t, dir)
	var cable []string
	for _, m := range direction.FindAllStringSubmatch(contents(t, laptopsPage), -1) {
		laptop, what, block := m[1], m[2], m[3]
		switch what {
		case "addresses":
			r.addresses = block
		case "shell":
			r.shell = block
		case "starts":
			r.start(laptop, block)
		case "types":
			r.converse(t, laptop, block)
		case "waits for":
			require.EventuallyWithT(t, func(c *assert.CollectT) { r.converse(c, laptop, block) }, 30*time.Second, 200*time.Millisecond)
		case "loses its cable":
			r.wire(laptop, unplug)
			cable = append(cable, "out")
		case "gets its cable back":
			r.wire(laptop, plugIn)
			cable = append(cable, "in")
		default:
			require.Fail(t, "the page has an unknown direction", what)
		}
	}
	require.Equal(t, []string{"out", "in"}, cable)
}

// runInOwnNamespaces builds the download's program, and runs the test again where it sees no
// network but the one that it makes. When that run ends, the kernel removes the network and the nodes.
func runInOwnNamespaces(t *testing.T) {
	unshare := func(command ...string) *exec.Cmd {
		private := []string{"--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child"}
		return exec.CommandContext(t.Context(), "unshare", append(private, command...)...)
	}
	out, err := unshare("sh", "-ec", "curl --version >/dev/null"+makeSwitch+makeLaptop, "sh", "1").CombinedOutput()
	if err != nil {
		t.Skipf("needs a user namespace with a network of its own, ip and curl, so docs/running.md is NOT tested: %v: %s", err, out)
	}

	dir := t.TempDir()
	build := exec.Command("go", "build", "-o", dir, "./harness/cli/cmd/zeyrho")
	build.Dir = repository
	out, err = build.CombinedOutput()
	require.NoError(t, err, "%s", out)

	again := unshare(os.Args[0], "-test.v", "-test.timeout=3m", "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), roomVariable+"="+dir)
	out, err = again.CombinedOutput()
	t.Logf("%s", out)
	require.NoError(t, err)
}

// These scripts wire the room. $1 is the number of a laptop. Without its cable a laptop loses its
// address too, as real laptops do.
const (
	makeSwitch = `
mount -t tmpfs none /run
ip link add switch type bridge
ip link set switch up`
	makeLaptop = `
ip netns add laptop$1
ip link add cable$1 type veth peer name eth0 netns laptop$1
ip link set cable$1 master switch
ip -n laptop$1 link set lo up
ip -n laptop$1 link set eth0 up`
	plugIn = `
ip link set cable$1 up
ip -n laptop$1 address add 192.168.77.$1/24 dev eth0`
	unplug = `
ip link set cable$1 down
ip -n laptop$1 address flush dev eth0`
)

// room is three laptops on a switch. Each is a network namespace and a directory with the program.
type room struct {
	t         *testing.T
	dir       string
	addresses string // what everybody types before starting a node
	shell     string // the command that opens a shell
}

func newRoom(t *testing.T, dir string) *room {
	r := &room{t: t, dir: dir}
	r.wire("", makeSwitch)
	for _, laptop := range []string{"1", "2", "3"} {
		r.wire(laptop, makeLaptop+plugIn)
		require.NoError(t, os.Mkdir(filepath.Join(dir, laptop), 0o755))
		require.NoError(t, os.Symlink("../zeyrho", filepath.Join(dir, laptop, "zeyrho")))
	}
	return r
}

func (r *room) wire(laptop, script string) {
	out, err := exec.Command("sh", "-ec", script, "sh", laptop).CombinedOutput()
	require.NoError(r.t, err, "%s", out)
}

// on returns a command that runs script on a laptop.
func (r *room) on(laptop, script string) *exec.Cmd {
	cmd := exec.Command("ip", "netns", "exec", "laptop"+laptop, "sh", "-c", script)
	cmd.Dir = filepath.Join(r.dir, laptop)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + cmd.Dir} // no proxy settings
	return cmd
}

// start starts a laptop's node and waits until it listens.
func (r *room) start(laptop, command string) {
	node := r.on(laptop, r.addresses+command)
	node.Stderr = os.Stderr
	out, err := node.StdoutPipe()
	require.NoError(r.t, err)
	require.NoError(r.t, node.Start())
	line, _ := bufio.NewReader(out).ReadString('\n')
	require.Contains(r.t, line, "listening on")
}

// converse types a block's requests on a laptop: “>” into the store's shell, and “$” into the
// system's. The line after each request must be a line of its answer, which must show no alarm.
func (r *room) converse(t require.TestingT, laptop, block string) {
	rows := strings.Split(strings.TrimSpace(block), "\n")
	for i := 0; i < len(rows); i += 2 {
		prompt, request, _ := strings.Cut(rows[i], " ")
		cmd := r.on(laptop, request)
		if prompt == ">" {
			cmd = r.on(laptop, r.shell)
			cmd.Stdin = strings.NewReader(request + "\n")
		}
		answer, _ := cmd.CombinedOutput() // some requests are meant to fail
		fmt.Printf("laptop %s %s\n%s\n", laptop, rows[i], answer)
		want := strings.ReplaceAll(regexp.QuoteMeta(rows[i+1]), "…", ".*")
		require.Regexp(t, "(?m)^"+want+"$", string(answer), "laptop %s: %s", laptop, request)
		require.NotContains(t, string(answer), "alarm:")
	}
}
