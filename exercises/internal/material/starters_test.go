package material

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
)

func TestTheStartersOfYourOwnStoreAnswerTheFirstRequest(t *testing.T) {
	for file, c := range map[string]struct{ installed, start string }{
		"store.py":   {"python3 --version", `exec python3 "$0"`},
		"store.js":   {"node --version", `exec node "$0"`},
		"store.go":   {"go version", `go build -o "$1/store" "$0" && exec "$1/store"`},
		"store.rs":   {"rustc --version", `rustc -o "$1/store" "$0" && exec "$1/store"`},
		"Store.java": {"java --version", `exec java "$0"`},
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			if out, err := exec.Command("sh", "-c", c.installed).CombinedOutput(); err != nil {
				t.Skipf("needs %s to succeed: %v %s", c.installed, err, out)
			}
			_, port, _ := net.SplitHostPort(labtest.FreeAddress(t))
			cmd := exec.Command("sh", "-c", c.start, filepath.Join(repository, "exercises", "your-own-store", file), t.TempDir())
			cmd.Env = append(os.Environ(), "PORT="+port)
			cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // the group includes its children
			var said strings.Builder
			cmd.Stdout, cmd.Stderr = &said, &said
			require.NoError(t, cmd.Start())
			defer func() {
				_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
				_ = cmd.Wait()
				assert.Empty(t, said.String())
			}()
			ask := func(method, body string) (status int) {
				req, err := http.NewRequest(method, fmt.Sprintf("http://127.0.0.1:%s/kv/seats", port), strings.NewReader(body))
				require.NoError(t, err)
				if resp, err := http.DefaultClient.Do(req); err == nil {
					resp.Body.Close()
					status = resp.StatusCode
				}
				return status
			}
			require.Eventually(t, func() bool { return ask("GET", "") != 0 }, time.Minute, 50*time.Millisecond)
			require.Equal(t, http.StatusNotFound, ask("GET", ""))
			require.Equal(t, http.StatusNotImplemented, ask("PUT", "40"), "what is not written yet must not look as if it were")

			if file == "store.py" { // Python's unquote takes a stray percent sign for itself
				return
			}
			for _, unreadable := range []string{"GET /kv/100% HTTP/1.1", "PUT /kv/seats HTTP/1.1\r\nContent-Length: many"} {
				assert.Equal(t, http.StatusBadRequest, statusOfRaw(t, port, unreadable), unreadable)
			}
			assert.Equal(t, http.StatusNotFound, ask("GET", ""), "it must stay up")
		})
	}
}

// statusOfRaw sends a request that Go's client would refuse to write.
func statusOfRaw(t *testing.T, port, beginning string) int {
	conn, err := net.Dial("tcp", "127.0.0.1:"+port)
	require.NoError(t, err)
	defer conn.Close()
	_, err = fmt.Fprint(conn, beginning, "\r\nHost: store\r\n\r\n")
	require.NoError(t, err)
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	defer resp.Body.Close()
	return resp.StatusCode
}
