package readme_test

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/poll"
)

// reader follows one page. The package comment lists the actions.
type reader struct {
	t    *testing.T
	page string
	dir  string
	env  []string

	terminals map[int]*terminal
	current   int
	lastTyped map[int][]command // by terminal
	said      string            // everything that the last block or command has printed
	noted     map[string]string // what the groups of "sees" have matched

	next     manner
	skipping bool // in the download, during a passage that needs a clone

	isLab bool
	notes labNotes
}

// manner says how the next block or command is typed.
type manner struct {
	slowly, mustFail, onlyReads bool

	// Only in labs.
	eachLine, looksBack bool
	name                string // under which its moves can be repeated, or its edit undone
	file                string // in which it is saved
}

var controlKeys = map[string]string{"ctrl-C": "\x03", "ctrl-D": "\x04", "ctrl-Z": "\x1a"}

// follow does everything that the page asks for.
func (r *reader) follow() {
	r.terminals, r.current = map[int]*terminal{}, 1
	r.lastTyped, r.noted = map[int][]command{}, map[string]string{}
	r.notes = newLabNotes()
	for _, c := range scriptOf(r.page) {
		r.t.Logf("line %d, in terminal %d: %s", c.line, r.current, c.action)
		switch block := commandsOf(c.language, c.body); {
		case r.skipping:
			r.skipping = c.action != "needs no clone"
		case c.action != "":
			r.act(c.action)
		case r.isLab:
			r.readInLab(c)
		case block != nil:
			r.typeBlock(block)
		}
	}
	for number, term := range r.terminals {
		assert.True(r.t, term.atBash, "the page leaves a program running in terminal %d", number)
	}
}

func (r *reader) terminal() *terminal {
	if r.terminals[r.current] == nil {
		r.terminals[r.current] = openTerminal(r.t, r.dir, r.env)
	}
	return r.terminals[r.current]
}

func (r *reader) act(action string) {
	verb, argument, _ := strings.Cut(action, " ")
	switch {
	case verb == "terminal":
		r.current = r.terminalNumber(r.fillIn(argument))
	case verb == "types":
		require.Contains(r.t, r.page, "`"+argument+"`", "the page does not tell the reader to type that")
		r.typeBlock([]command{{text: argument}})
	case controlKeys[action] != "":
		term := r.terminal()
		require.False(r.t, term.atBash, "%s has no program to reach", action)
		term.await(term.press(controlKeys[action]), action, nil)
	case action == "resumes":
		r.terminal().press("fg\n")
		r.terminal().atBash = false
	case verb == "sees":
		require.True(r.t, r.sees(argument), "no %s in:\n%s", argument, r.said)
	case action == "again":
		r.typeBlock(r.lastTyped[r.current])
	case strings.HasPrefix(action, "again until "):
		r.repeatUntil(strings.TrimPrefix(action, "again until "))
	case strings.HasPrefix(action, "counts to "):
		poll.Sleep(r.t.Context(), time.Duration(r.number(strings.TrimPrefix(action, "counts to ")))*time.Second)
	case action == "slowly":
		r.next.slowly = true
	case action == "must fail":
		r.next.mustFail = true
	case action == "only reads":
		r.next.onlyReads = true
	case action == "as in a lab":
		r.isLab = true
	case action == "needs a clone":
		_, err := os.Stat(filepath.Join(r.dir, "Makefile"))
		r.skipping = err != nil
	case action == "needs no clone":
	case r.isLab:
		r.actInLab(action)
	default:
		require.Fail(r.t, "there is no such action", action)
	}
}

func (r *reader) number(text string) int {
	n, err := strconv.Atoi(text)
	require.NoError(r.t, err)
	return n
}

func (r *reader) typeBlock(block []command) {
	how := r.next
	r.next = manner{}
	if how.onlyReads {
		return
	}
	r.lastTyped[r.current], r.said = block, ""
	failed := false
	for i, c := range block {
		if c.terminal != "" {
			r.current = r.terminalNumber(c.terminal)
		}
		got := r.terminal().enter(r.fillIn(c.text))
		r.said += got.said
		if r.isLab {
			got = r.compareInLab(c, got)
		} else {
			firstLine, _, _ := strings.Cut(c.answer, "\n")
			require.Contains(r.t, withoutNumbers(got.said), withoutNumbers(firstLine), "the answer to %s", c.text)
		}
		failed = failed || got.failed
		require.False(r.t, got.failed && !how.mustFail, "this has failed:\n%s", got.said)
		if got.serving && i < len(block)-1 {
			r.current++
		}
		if how.slowly {
			poll.Sleep(r.t.Context(), time.Second)
		}
	}
	require.Equal(r.t, how.mustFail, failed, "whether this has failed:\n%s", r.said)
}

func (r *reader) repeatUntil(pattern string) {
	appears := func() bool {
		if !r.sees(pattern) {
			r.typeBlock(r.lastTyped[r.current])
		}
		return r.sees(pattern)
	}
	require.True(r.t, poll.Until(r.t.Context(), 30*time.Second, appears), "no %s in:\n%s", pattern, r.said)
}

// sees reports whether the last output matches, and notes the pattern's named groups.
func (r *reader) sees(pattern string) bool {
	if !strings.Contains(pattern, "(?P<") {
		pattern = r.fillIn(pattern)
	}
	re, err := regexp.Compile(pattern)
	require.NoError(r.t, err)
	m := re.FindStringSubmatch(r.said)
	if m == nil {
		return false
	}
	for i, name := range re.SubexpNames() {
		if name != "" {
			r.noted[name] = m[i]
		}
	}
	return true
}

// fillIn replaces each noted name with its value.
func (r *reader) fillIn(text string) string {
	return word.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(r.noted[name], name) })
}

func TestAValueThatWasFilledInIsNotTakenForAName(t *testing.T) {
	r := reader{noted: map[string]string{"14": "15", "15": "16"}}
	assert.Equal(t, "15:Antony 16:Romeo 114", r.fillIn("14:Antony 15:Romeo 114"))
}

var (
	word   = regexp.MustCompile(`\w+`)
	digits = regexp.MustCompile(`\d+`)
)

func withoutNumbers(text string) string {
	return digits.ReplaceAllString(strings.Join(strings.Fields(text), " "), "0")
}
