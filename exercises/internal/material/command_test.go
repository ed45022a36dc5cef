package material

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// edit replaces the first occurrence of some text in a file.
type edit struct{ file, old, new string }

// The rows of “Add a command” in docs/inside/01-map.md.
var (
	inTheMap = []edit{
		{"steps/01-map/kv/kv.go", "\tOpDelete\n", "\tOpDelete\n\tOpIncrement\n"},
		{"steps/01-map/kv/kv.go", "c.Op != OpDelete", "c.Op != OpDelete && c.Op != OpIncrement"},
		{"steps/01-map/kv/map.go", "op != OpDelete", "op != OpDelete && op != OpIncrement"},
		{"steps/01-map/kv/map.go", "case OpDelete:", `case OpIncrement:
			var old, amount int
			fmt.Sscan(string(m.items[c.Key].value), &old)
			fmt.Sscan(string(c.Value), &amount)
			m.items[c.Key] = item{fmt.Append(nil, old+amount), e.Version}
		case OpDelete:`},
		{"steps/support/shell/verbs.go", `{"delete",`, `{Name: "increment", Run: func(ctx context.Context, args []Word, out io.Writer) error {
				c, err := parsePut(args)
				if err != nil {
					return err
				}
				c.Op = kv.OpIncrement
				return s.do(ctx, c, out)
			}},
			{"delete",`},
	}
	onTheWire = []edit{
		{"steps/03-server/client/encoding.go", "case kv.OpDelete:", `case kv.OpIncrement:
			return "INCREMENT", nil
		case kv.OpDelete:`},
		{"steps/03-server/server/handler.go", "case http.MethodDelete:", `case "INCREMENT":
			return s.change(w, r, kv.Command{Op: kv.OpIncrement, Key: key})
		case http.MethodDelete:`},
	}
	inTheUsage = edit{"harness/lab/script/usage.txt", "write NODE delete", "write NODE increment KEY NUMBER [if=VERSION] [as=REQUEST] [unsynced]\nwrite NODE delete"}
	inTheVerbs = edit{"harness/lab/script/verbs_client.go", `case "delete":`, `case "increment":
			return kv.Command{Op: kv.OpIncrement, Key: key, Value: value}, nil
		case "delete":`}
)

func TestAnAddedCommandIsRefusedUntilItIsComplete(t *testing.T) {
	t.Chdir(repository)
	t.Setenv("DATA", t.TempDir())
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const shell = ` | "$STEP" -listen 127.0.0.1:0 -dir "$DATA" || true` // a refused line sets the exit status

	t.Setenv("STEP", editedStep04(t, inTheMap))
	require.Contains(t, sh(t, `printf 'put k 40\nincrement k 2\n'`+shell), "the client has no HTTP method")
	require.Contains(t, sh(t, "echo get k"+shell), `"40", version 3`, "the refused command must leave the key alone")

	t.Setenv("STEP", editedStep04(t, append(inTheMap, onTheWire...)))
	require.Contains(t, sh(t, "echo increment k 2"+shell), "ok, version 5")
	require.Contains(t, sh(t, "echo get k"+shell), `"42", version 5`, "the command and its value must survive a restart")
}

// recipe returns the section “Add a command”.
func recipe(t *testing.T) string {
	page, err := os.ReadFile("docs/inside/01-map.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "\n## Add a command\n")
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// blockOf returns the recipe's first block in a language.
func blockOf(t *testing.T, language string) string {
	_, block, found := strings.Cut(recipe(t), "```"+language+"\n")
	require.True(t, found, language)
	block, _, _ = strings.Cut(block, "```")
	return block
}

func TestTheRecipeNamesEachTestThatAnAddedCommandBreaks(t *testing.T) {
	t.Chdir(repository)
	const first = "\nfunc Test"
	story := edit{"steps/01-map/stories/stories_test.go", first, "\n" + blockOf(t, "go") + first}
	setOverlay(t, append(slices.Concat(inTheMap, onTheWire), story))
	out := sh(t, `go test -overlay "$OVERLAY" -vet=off -v ./steps/01-map/... ./steps/support/shell ./steps/02-concurrency/codec ./steps/03-server/server || true`)
	require.Contains(t, out, "--- PASS: TestIncrement")

	names := func(pattern, text string) (all []string) {
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			all = append(all, m[1])
		}
		return all
	}
	require.ElementsMatch(t, names("(?m)^\\| `(Test\\w+)`", recipe(t)), names(`(?m)^--- FAIL: (\w+)`, out))
}

func TestAScriptRunsAnAddedCommandOnlyOnceItKnowsIt(t *testing.T) {
	t.Chdir(repository)
	script := filepath.Join(t.TempDir(), "99-increment.txt")
	require.NoError(t, os.WriteFile(script, []byte(blockOf(t, "text")), 0o644))
	t.Setenv("ZEYRHO_STORY_SCRIPT", script)
	const play = `go test -overlay "$OVERLAY" -vet=off -count=1 -v -run Scripts ./steps/05-replication/stories || true`

	setOverlay(t, append(inTheMap, inTheUsage))
	require.Regexp(t, `(?s)no\s+case\s+in\s+Line.command.*--- FAIL`, sh(t, play))

	setOverlay(t, append(inTheMap, inTheUsage, inTheVerbs))
	require.Contains(t, sh(t, play), "--- PASS: TestScripts/increment")
}

// editedStep04 builds step 04 with edits, and returns the program's path.
func editedStep04(t *testing.T, edits []edit) string {
	setOverlay(t, edits)
	t.Setenv("BUILD", t.TempDir())
	sh(t, `go build -overlay "$OVERLAY" -o "$BUILD/step" ./steps/04-journal`)
	return filepath.Join(os.Getenv("BUILD"), "step")
}

// setOverlay makes the edits in copies, which stay out of the repository. $OVERLAY then names their list.
func setOverlay(t *testing.T, edits []edit) {
	dir := t.TempDir()
	copies := map[string]string{}
	for _, e := range edits {
		file := e.file
		text, err := os.ReadFile(cmp.Or(copies[file], file))
		require.NoError(t, err)
		require.Contains(t, string(text), e.old)
		copies[file] = filepath.Join(dir, filepath.Base(file))
		require.NoError(t, os.WriteFile(copies[file], []byte(strings.Replace(string(text), e.old, e.new, 1)), 0o644))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": copies})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "overlay.json"), overlay, 0o644))
	t.Setenv("OVERLAY", filepath.Join(dir, "overlay.json"))
}
