package material

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

var threeCommands = regexp.MustCompile(`(?m)^ *go mod init .*\n *go mod edit .*\n *go mod tidy$`)

func TestOurStoreRunsInAProgramOfYourOwn(t *testing.T) {
	root, err := filepath.Abs(repository)
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(root, "docs", "library.md"))
	require.NoError(t, err)
	commands := threeCommands.FindString(string(text))
	require.NotEmpty(t, commands)
	program, err := os.ReadFile(filepath.Join("testdata", "journal.go"))
	require.NoError(t, err)

	t.Setenv("GOFLAGS", "")
	t.Setenv("GOSUMDB", "off") // the cached modules were checked on download, and a test needs no network
	place := t.TempDir()
	require.NoError(t, os.Symlink(root, filepath.Join(place, "zeyrho")))
	t.Chdir(place)
	require.NoError(t, os.Mkdir("mine", 0o755))
	require.NoError(t, os.WriteFile("mine/main.go", program, 0o644))
	sh(t, "cd mine\n"+commands+"\ngo build -o ../elsewhere/mine")
	t.Chdir("elsewhere")
	for _, want := range []string{"started before: \"\"\ndone 2 <nil>\n", "started before: \"|\"\ndone 3 <nil>\n"} {
		require.Equal(t, want, sh(t, "./mine"))
		require.Contains(t, string(text), want, "the page shows what comes out")
	}
}

// sh runs a script that must succeed and returns its output.
func sh(t *testing.T, script string) string {
	t.Helper()
	out, err := exec.Command("sh", "-ec", script).CombinedOutput()
	require.NoError(t, err, "%s: %s", script, out)
	return string(out)
}
