package host_test

import (
	"errors"
	"flag"
	"net/http"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
	"zeyrho/steps/support/program"
)

// serve opens a node of this step with these flags.
func serve(t *testing.T, args string) (h *host.Host, o program.Opened) {
	t.Helper()
	o, err := labtest.Open(t, programOf(func(empty *host.Host) error {
		h = empty
		c := store.Config{Self: h.Flags.ID, Replication: replication.Config{New: h.Flags.Settings()}}
		n, err := store.Open(c, h.World, h.World.Disk)
		require.NoError(t, err)
		host.Serve(h, n)
		return nil
	}), args)
	require.NoError(t, err)
	return h, o
}

func programOf(open func(*host.Host) error) program.Program {
	return host.Step{Name: "test", Kinds: host.Kinds(), Flags: func(*flag.FlagSet, *host.Flags) {}, Open: open}.Program("test")
}

func TestALatePromotionIsRefused(t *testing.T) {
	_, o := serve(t, "-new")
	labtest.Ask(o, "POST", "/fence", "")
	labtest.Ask(o, "POST", "/fence", "")

	status, body := labtest.Ask(o, "POST", "/promote?epoch=2.n1", "")
	require.Equal(t, 409, status)
	require.Contains(t, body, "n1 is in term 3.n1")

	_, body = labtest.Ask(o, "POST", "/promote?epoch=3.n1", "")
	require.JSONEq(t, `{"epoch": "4.n1"}`, body)
}

func TestAFencedLeaderLeadsAgainOnlyWhenPromoted(t *testing.T) {
	_, o := serve(t, "-new")
	status, body := labtest.Ask(o, "POST", "/promote", "")
	require.Equal(t, http.StatusConflict, status)
	require.Contains(t, body, "is already the leader")

	_, body = labtest.Ask(o, "POST", "/fence", "")
	require.Contains(t, body, `"epoch":"2.n1"`)
	require.NotEqual(t, "leader", labtest.Status(t, o)["role"])

	_, body = labtest.Ask(o, "POST", "/promote", "")
	require.JSONEq(t, `{"epoch":"3.n1"}`, body)
	require.Equal(t, "leader", labtest.Status(t, o)["role"])
}

func TestARouteHasOnlyItsOwnPathAndMethod(t *testing.T) {
	_, o := serve(t, "-new")
	status, _ := labtest.Ask(o, "GET", "/promote", "")
	require.Equal(t, http.StatusMethodNotAllowed, status)
	status, _ = labtest.Ask(o, "POST", "/promote/2", "")
	require.Equal(t, http.StatusNotFound, status)
}

func TestANodeReachesThoseThatItsParentHasNotCutOff(t *testing.T) {
	for line, want := range map[string][]node.ID{
		"":                                {1, 2, 3, 12},
		"is cut off from n2":              {1, 3, 12},
		"is cut off from n2, n3":          {1, 12},
		"is cut off from n12":             {1, 2, 3},
		"is cut off from n2, n3\n\n":      {1, 2, 3, 12},
		"is cut off from n2\nfrom n1, n3": {2, 12},
	} {
		setStdin(t, line)
		h, o := serve(t, "-with-parent")
		<-o.Ended // it ends with its parent

		var reached []node.ID
		for _, id := range []node.ID{1, 2, 3, 12} {
			if h.Transport.Receive(node.Message{From: id}, 0) {
				reached = append(reached, id)
			}
		}
		require.Equal(t, want, reached, line)
	}
}

func setStdin(t *testing.T, text string) {
	r, w, err := os.Pipe()
	require.NoError(t, err)
	_, err = w.WriteString(text)
	require.NoError(t, errors.Join(err, w.Close()))

	before := os.Stdin
	os.Stdin = r
	t.Cleanup(func() {
		os.Stdin = before
		r.Close()
	})
}

func TestANodeLearnsHowMuchSpaceItsDirectoryHas(t *testing.T) {
	h, _ := serve(t, "-new")
	var volume unix.Statfs_t
	require.NoError(t, unix.Statfs(h.Flags.Dir, &volume))

	var free int64
	require.NoError(t, h.Do(t.Context(), func() error {
		free = h.World.Disk.(interface{ Free() int64 }).Free()
		return nil
	}))
	require.Positive(t, free)
	require.LessOrEqual(t, uint64(free), volume.Blocks*uint64(volume.Bsize))
}
