package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

// TestTheDocumentsTellTheTruth is the check of the repository itself.
func TestTheDocumentsTellTheTruth(t *testing.T) {
	const root = "../../../.."
	lookAtSources(t, root)
	d := fullDepth
	if !slow.Full() {
		d = usualDepth
	}
	c := checkAll(t, root, &checker{depth: d})
	for why, n := range c.left {
		t.Run("left out", func(t *testing.T) { t.Skipf("%d blocks are left out, because %s", n, why) })
	}
	for _, f := range c.findings {
		t.Error(f)
	}
	if t.Failed() {
		t.Log(c.summary())
	}
}

// checkAll has c check every page below root.
func checkAll(t *testing.T, root string, c *checker) *checker {
	t.Helper()
	var err error
	c.root, err = filepath.Abs(root)
	require.NoError(t, err)
	c.out = t.Output()
	require.NoError(t, c.check(t.Context(), nil))
	return c
}

// lookAtSources touches every file that a page may quote or run, so that go's
// cache of test results knows that this test depends on them.
func lookAtSources(t *testing.T, root string) {
	for _, dir := range []string{"steps", "harness", "docs", "exercises", "solutions", "Makefile", "go.mod"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, _ fs.DirEntry, err error) error {
			if err == nil {
				_, err = os.Stat(path)
			}
			return err
		})
		require.NoError(t, err)
	}
}

// A small repository: a step whose shell repeats what it is told.
var small = map[string]string{
	"go.mod":     "module small\n\ngo 1.27\n",
	"Makefile":   "matrix: go\n\techo\nstep-%:\n\techo\n",
	"mkdocs.yml": "site_name: x\nnav:\n  - index.md\n",
	"steps/01-echo/main.go": `// Echo repeats.
package main

import (
	"bufio"
	"fmt"
	"os"
)

func main() {
	in := bufio.NewScanner(os.Stdin)
	for n := 1; in.Scan(); n++ {
		switch in.Text() {
		case "help":
			fmt.Println("it echoes")
		case "end-of-answer":
			fmt.Println("error: no end-of-answer")
			n = 0 // the page's lines begin here
		default:
			fmt.Println(n, in.Text(), os.Args[1:])
		}
	}
}
`,
	"steps/01-echo/kv/kv.go": `// Package kv has things.
package kv

// T is a type.
type T[K any] struct{ n int } // and this belongs to it

// Zero is a number.
const (
	Zero = 0
	One  = 1 // not two
)

// M is a method.
func (t *T[K]) M() int {
	if t.n > 0 {
		return One
	}
	return Zero
}
`,
}

// checkSmall writes the small repository with a page and checks that. It returns
// the checker and the page as it is afterwards.
func checkSmall(t *testing.T, refresh bool, text string, more ...string) (*checker, string) {
	t.Helper()
	return checkSmallTo(t, usualDepth, refresh, text, more...)
}

func checkSmallTo(t *testing.T, d depth, refresh bool, text string, more ...string) (*checker, string) {
	t.Helper()
	root := writeSmall(t, text, more...)
	c := checkAll(t, root, &checker{refresh: refresh, depth: d})
	return c, strings.ReplaceAll(testdir.Text(t, filepath.Join(root, "docs/index.md")), "`", "´")
}

// writeSmall writes the small repository with a page, and more files as pairs of a name and a text. It returns its root.
func writeSmall(t *testing.T, text string, more ...string) string {
	t.Helper()
	root := t.TempDir()
	write := func(name, text string) {
		file := filepath.Join(root, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	}
	for name, text := range small {
		write(name, text)
	}
	for i := 0; i < len(more); i += 2 {
		write(more[i], more[i+1])
	}
	write("docs/index.md", strings.ReplaceAll(text, "´", "`"))
	return root
}

// truths are directives with blocks that are right.
var truths = []string{
	"<!-- code: steps/01-echo/kv/kv.go T.M -->\n´´´go\n// M is a method.\nfunc (t *T[K]) M() int {\n\tif t.n > 0 {\n\t\treturn One\n\t}\n\treturn Zero\n}\n´´´\n",
	"<!-- code: steps/01-echo/kv/kv.go One T nodoc -->\n\n´´´go\nconst (\n\tZero = 0\n\tOne  = 1 // not two\n)\n\ntype T[K any] struct{ n int } // and this belongs to it\n´´´\n",
	"<!-- code: steps/01-echo/kv/kv.go T.M lines \"if t\" .. \"}\" -->\n´´´go\nif t.n > 0 {\n\treturn One\n}\n´´´\n",
	"<!-- code: steps/01-echo/kv/kv.go T.M keep [\"Zero\"] -->\n´´´go\nfunc (t *T[K]) M() int {\n\t// …\n\treturn Zero\n}\n´´´\n",
	"<!-- code: go.mod lines \"go 1\" .. \"1.27\" -->\n´´´text\ngo 1.27\n´´´\n",
	"<!-- run: echo a b; echo c >&2 -->\n´´´text\na b\nc\n´´´\n",
	"<!-- run: echo a; exit 3\nexit: 3 -->\n´´´text\na\n´´´\n",
	"<!-- run -->\n´´´console\n$ echo a\na\n\n$ echo b \\\n  c\nb c\n´´´\n",
	"<!-- run -->\n´´´console\n$ printf 'a \\r\\n\\r\\n'\na\n$ echo b\nb\n´´´\n",
	"<!-- run: echo pid $RANDOM took $RANDOM.5ms for $RANDOM\nmask: /pid \\d+/, time, /for \\d+/ -->\n´´´text\npid 7003 took 1.25s for 7\n´´´\n",
	"<!-- run -->\n´´´console\n$ echo a >/tmp/zeyrho-$USER/f\n$ ls $TMP/*; ls /tmp/zeyrho-$USER/f\n/tmp/zeyrho-$USER/f\n/tmp/zeyrho-$USER/f\n´´´\n<!-- shell: steps/01-echo /tmp/zeyrho-$USER/f -->\n´´´console\n> a\n1 a [/tmp/zeyrho-$USER/f]\n´´´\n",
	"<!-- run -->\n´´´console\n$ echo a >$TMP/f\n$ cat $TMP/f\na\n´´´\n",
	"<!-- shell: steps/01-echo -x -->\n´´´console\n> a\n1 a [-x]\n\n> b\n3 b [-x]\n´´´\n",
	"<!-- shell: steps/01-echo as left -->\n´´´text\n> a\n1 a []\n´´´\n<!-- shell: steps/01-echo as left -->\n´´´text\n> b\n3 b []\n´´´\n",
	"- item\n\n    <!-- run: echo a; echo; echo b -->\n    ´´´text\n    a\n\n    b\n    ´´´\n",
	"<!-- run: echo '´´´' | tr '´' x | cut -c1 -->\n´´´´text\nx\n´´´´\n",
	"´´´text\nanything\n´´´\n",
	"´´´sh\nmake matrix\nmake step-2\ngo run ./steps/01-echo\ngo test ./steps/...\n´´´\n",
	"<!-- This is a remark. -->\n´´´text\nanything\n´´´\n",
	"# A ´b´ c\n\n[a](index.md#a-b-c) [b](#a-b-c) [c](../steps/01-echo/kv/kv.go) ![d](../go.mod) ´[e](nowhere)´ [f](https://example.org/)\n",
	"| <a id=\"a-row\"></a>[a row](#a-row) |\n",
}

func TestWhatIsTrueIsLeftAlone(t *testing.T) {
	text := strings.Join(truths, "\n")
	c, _ := checkSmall(t, false, text)
	assert.Empty(t, c.findings)
	c, after := checkSmall(t, true, text)
	assert.Empty(t, c.changed)
	assert.Equal(t, text, after)
}

func TestQuotesAreCheckedWithoutRunningAnything(t *testing.T) {
	const oldOutput, oldListing = "<!-- run: echo b -->\n´´´text\na\n´´´\n", "<!-- code: steps/01-echo/kv/kv.go T -->\n´´´go\n´´´\n"
	c, _ := checkSmallTo(t, quotesDepth, false, oldOutput+oldListing+"[a](b.md)\n")
	require.Len(t, c.findings, 2)
	assert.Contains(t, c.findings[0], "code: steps/01-echo/kv/kv.go T")
	assert.Contains(t, c.findings[1], "dead link")
}

func TestWhatIsFalseIsReported(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"an old listing":        {"x\n\n<!-- code: steps/01-echo/kv/kv.go T -->\n´´´go\ntype T[K any] struct{ n int } // and this belongs to it\n´´´\n", "docs/index.md:4: the block is not what the directive gives (code: steps/01-echo/kv/kv.go T):\n--- the page\n+++ the truth\n@@ -1 +1,2 @@\n+// T is a type.\n type T"},
		"an old output":         {"<!-- run: echo b -->\n´´´text\na\n´´´\n", "-a\n+b\n"},
		"an old answer":         {"<!-- shell: steps/01-echo -->\n´´´text\n> a\n2 a []\n´´´\n", "-2 a []\n+1 a []\n"},
		"a failing command":     {"<!-- run: false -->\n´´´text\n´´´\n", "false: exit status 1, want 0"},
		"a lost directory":      {"<!-- run -->\n´´´console\n$ cd steps\n$ ls\n01-echo\n´´´\n", "each command is run by itself"},
		"a lost file":           {"<!-- code: steps/02.go F -->\n´´´go\n´´´\n", "no such file"},
		"a lost declaration":    {"<!-- code: steps/01-echo/kv/kv.go F -->\n´´´go\n´´´\n", "does not declare F"},
		"an ambiguous part":     {"<!-- code: steps/01-echo/kv/kv.go lines \"return\" .. \"}\" -->\n´´´go\n´´´\n", "must be in one line, and is in 2"},
		"code without a source": {"´´´go\nx := 1\n´´´\n", "a block of go without a directive"},
		"output without a run":  {"´´´console\n$ ls\n´´´\n", "a block of console without a directive"},
		"no language":           {"´´´\nx\n´´´\n", "a block without a language"},
		"a misspelt directive":  {"<!-- cod: x.go -->\n´´´go\n´´´\n", "no directive \"cod\""},
		"a misspelt option":     {"<!-- run: ls\nmsk: port -->\n´´´text\n´´´\n", "no option \"msk\""},
		"a misspelt mask":       {"<!-- run: echo\nmask: prot -->\n´´´text\n´´´\n", "no mask \"prot\""},
		"an open block":         {"´´´text\nx\n", "never closed"},
		"a lost verb of make":   {"´´´sh\nmake coffee\n´´´\n", "docs/index.md:2: the Makefile has no verb coffee"},
		"a remark":              {"´´´sh\nmake matrix  # all\n´´´\n", "docs/index.md:2: a remark (#) among commands"},
		"a line of remark":      {"´´´sh\nls\n# all\n´´´\n", "docs/index.md:3: a remark (#) among commands"},
		"a shared path":         {"´´´sh\nmkdir /tmp/x\n´´´\n", "docs/index.md:2: a path that all users"},
		"a lost package":        {"´´´sh\ngo run ./steps/09-x -h\n´´´\n", "there is no steps/09-x"},
		"a dead link":           {"[a](b.md)\n", "dead link: there is no docs/b.md"},
		"a dead anchor":         {"# A\n\n[a](#b)\n", "docs/index.md has no heading #b"},
		"another row's anchor":  {"| <a id=\"a\"></a>[a](#b) |\n", "docs/index.md has no heading #b"},
		"two kinds of anchor":   {"# A – b\n\n[a](#a-b)\n", "docs/index.md has no heading #a-b, or one that not every reader knows"},
		"a link to elsewhere":   {"[a](../../b.md)\n", "leads out of the repository"},
	} {
		t.Run(name, func(t *testing.T) {
			checker, _ := checkSmall(t, false, c.text)
			require.Len(t, checker.findings, 1)
			assert.Contains(t, checker.findings[0], strings.ReplaceAll(c.want, "´", "`"))
		})
	}
}

func TestEveryPageIsInTheNavigation(t *testing.T) {
	c, _ := checkSmall(t, false, "x\n", "docs/lost.md", "x\n")
	assert.Equal(t, []string{"docs/lost.md:1: the navigation in mkdocs.yml does not lead here"}, c.findings)
}

func TestAPageIsNotTakenForOneWithALongerName(t *testing.T) {
	c, _ := checkSmall(t, false, "x\n", "docs/dex.md", "x\n") // the navigation has index.md
	assert.Equal(t, []string{"docs/dex.md:1: the navigation in mkdocs.yml does not lead here"}, c.findings)
}

func TestRefreshChangesTheBlocksAndNothingElse(t *testing.T) {
	text := "# Title  \n\ntrailing \n\n<!-- run: echo new; echo; echo more -->\n´´´text\nold\n´´´\n- x\n\n  <!-- shell: steps/01-echo -->\n  ´´´console\n  > a\n\n  > b\n  ´´´\n\n´´´text\nkept\n´´´\nno newline at the end"
	want := "# Title  \n\ntrailing \n\n<!-- run: echo new; echo; echo more -->\n´´´text\nnew\n\nmore\n´´´\n- x\n\n  <!-- shell: steps/01-echo -->\n  ´´´console\n  > a\n  1 a []\n\n  > b\n  3 b []\n  ´´´\n\n´´´text\nkept\n´´´\nno newline at the end"
	c, after := checkSmall(t, true, text)
	assert.Empty(t, c.findings)
	assert.Equal(t, []string{"docs/index.md"}, c.changed)
	assert.Equal(t, want, after)
	c, again := checkSmall(t, true, after)
	assert.Empty(t, c.changed, "refreshing twice is refreshing once")
	assert.Equal(t, want, again)
}

func TestRefreshStillReportsWhatItCannotMend(t *testing.T) {
	c, after := checkSmall(t, true, "<!-- code: gone.go F -->\n´´´go\nx\n´´´\n[a](gone.md)\n")
	assert.Len(t, c.findings, 2)
	assert.Contains(t, after, "x\n")
}

func TestAPictureIsWhatItsCommandDraws(t *testing.T) {
	text := "<!-- drawn: echo '<svg/>' -->\n![a](a.svg)\n"
	c, _ := checkSmall(t, false, text, "docs/a.svg", "<svg/>\n")
	assert.Empty(t, c.findings)
	c, _ = checkSmall(t, false, text, "docs/a.svg", "<svg>old</svg>\n")
	assert.Equal(t, []string{"docs/index.md:1: docs/a.svg is not what the command draws"}, c.findings)
	c, _ = checkSmall(t, true, text, "docs/a.svg", "<svg>old</svg>\n")
	assert.Empty(t, c.findings)
	assert.Equal(t, []string{"docs/a.svg"}, c.changed)
	c, _ = checkSmall(t, false, "<!-- drawn: false -->\n![a](a.svg)\n", "docs/a.svg", "")
	assert.Len(t, c.findings, 1)
	c, _ = checkSmall(t, false, "<!-- drawn: true -->\n", "docs/a.svg", "")
	assert.Equal(t, []string{"docs/index.md:1: no picture follows on the next line"}, c.findings)
}

func TestADiffShowsOnlyTheNeighbourhood(t *testing.T) {
	var a, b []string
	for i := range 40 {
		line := string(rune('A' + i))
		a, b = append(a, line), append(b, line)
	}
	b[20] = "changed"
	assert.Equal(t, "--- the page\n+++ the truth\n@@ -18,7 +18,7 @@\n R\n S\n T\n-U\n+changed\n V\n W\n X\n", diff(a, b))
}

func TestWithoutCurlThePagesThatUseItAreNotRun(t *testing.T) {
	bin := t.TempDir()
	for _, tool := range []string{"bash", "go"} {
		path, err := exec.LookPath(tool)
		require.NoError(t, err)
		require.NoError(t, os.Symlink(path, filepath.Join(bin, tool)))
	}
	t.Setenv("PATH", bin)
	wrong := "<!-- run: echo a -->\n´´´text\nb\n´´´\n"
	c, _ := checkSmall(t, false, wrong)
	require.Len(t, c.findings, 1)
	require.Empty(t, c.left)
	c, _ = checkSmall(t, false, wrong+"\n<!-- run: curl -s x -->\n´´´text\nb\n´´´\n")
	require.Empty(t, c.findings)
	require.Equal(t, map[string]int{"their page uses curl, which is not here": 2}, c.left)
}

func TestTwoGroupsOfNodesGetPortsOfTheirOwn(t *testing.T) {
	s, err := newStage(t.Context(), ".", "")
	require.NoError(t, err)
	defer s.close()
	require.NoError(t, s.place())
	typed := "curl http://127.0.0.1:7118/kv/zoe"
	require.NotEqual(t, typed, s.real(typed))
	require.Len(t, s.real(typed), len(typed))
	require.Equal(t, typed, s.shown(s.real(typed)))
	groups := testdir.Text(t, s.groups)
	require.Contains(t, groups, strings.TrimPrefix(strings.TrimSuffix(s.real(typed), "/kv/zoe"), "curl "))
}
