package material

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// edit replaces the first occurrence of some text in a file below steps/.
type edit struct{ file, old, new string }

// The rows of “Add a command” in docs/inside/01-map.md, for a command that appends to a value.
var (
	inTheMap = []edit{
		{"01-map/kv/kv.go", "\tOpDelete\n", "\tOpDelete\n\tOpExtend\n"},
		{"01-map/kv/kv.go", "c.Op != OpDelete", "c.Op != OpDelete && c.Op != OpExtend"},
		{"01-map/kv/map.go", "case OpDelete:", `case OpExtend:
			m.items[c.Key] = item{append(m.Get(c.Key).Value, c.Value...), e.Version}
		case OpDelete:`},
		{"01-map/shell/verbs.go", "return []Verb{", `return []Verb{
			{Name: "extend", Run: func(ctx context.Context, args []Word, out io.Writer) error {
				return s.do(ctx, kv.Command{Op: kv.OpExtend, Key: args[0].Text, Value: []byte(args[1].Text)}, out)
			}},`},
	}
	onTheWire = []edit{
		{"03-server/client/write.go", "case kv.OpDelete:", `case kv.OpExtend:
			return "EXTEND", nil
		case kv.OpDelete:`},
		{"03-server/server/handler.go", "case http.MethodDelete:", `case "EXTEND":
			return s.change(w, r, kv.Command{Op: kv.OpExtend, Key: key})
		case http.MethodDelete:`},
	}
)

func TestAnAddedCommandIsRefusedUntilItIsComplete(t *testing.T) {
	t.Chdir(repository)
	t.Setenv("DATA", t.TempDir())
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const shell = ` | "$STEP" -listen 127.0.0.1:0 -dir "$DATA" || true` // a refused line sets the exit status

	t.Setenv("STEP", editedStep04(t, inTheMap))
	require.Contains(t, sh(t, `printf 'put k a\nextend k b\n'`+shell), "the client has no HTTP method")
	require.Contains(t, sh(t, "echo get k"+shell), `"a", version 3`, "the refused command must leave the key alone")

	t.Setenv("STEP", editedStep04(t, append(inTheMap, onTheWire...)))
	require.Contains(t, sh(t, "echo extend k b"+shell), "ok, version 5")
	require.Contains(t, sh(t, "echo get k"+shell), `"ab", version 5`, "the command and its value must survive a restart")
}

// editedStep04 builds step 04 with edits, which stay out of the repository, and returns the program's path.
func editedStep04(t *testing.T, edits []edit) string {
	dir := t.TempDir()
	copies := map[string]string{}
	for _, e := range edits {
		file := filepath.Join("steps", e.file)
		text, err := os.ReadFile(cmp.Or(copies[file], file))
		require.NoError(t, err)
		require.Contains(t, string(text), e.old)
		copies[file] = filepath.Join(dir, filepath.Base(file))
		require.NoError(t, os.WriteFile(copies[file], []byte(strings.Replace(string(text), e.old, e.new, 1)), 0o644))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": copies})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "overlay.json"), overlay, 0o644))

	t.Setenv("BUILD", dir)
	sh(t, `go build -overlay "$BUILD/overlay.json" -o "$BUILD/step" ./steps/04-journal`)
	return filepath.Join(dir, "step")
}
