package readme_test

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/docs/edit"
	"zeyrho/harness/internal/sys/testdir"
)

// labNotes is what a reader keeps in mind during a lab.
type labNotes struct {
	people []string             // who have terminals 1, 2 and so on
	moves  map[string][]command // by name, without their answers
	screen string               // what was typed and printed since the last make
}

// startsServer matches a command that takes some of the course's ports.
var startsServer = regexp.MustCompile(`make (run|fresh)-[3-8]`)

// isLab reports whether a page is typed from top to bottom, by the rules for labs.
func isLab(t *testing.T, root, name string) bool {
	isReadme := strings.HasPrefix(name, "steps/") && path.Base(name) == "README.md"
	return isReadme && !strings.Contains(testdir.Text(t, filepath.Join(root, name)), "\n## Run it\n")
}

func (r *reader) needsPorts() bool {
	return !r.isLab || slices.ContainsFunc(scriptOf(r.page), func(c cue) bool { return startsServer.MatchString(c.action + c.body) })
}

// terminalNumber takes a number, or a person's name. People get their terminals in order of appearance.
func (r *reader) terminalNumber(name string) int {
	if digits.MatchString(name) {
		return r.number(name)
	}
	if !slices.Contains(r.notes.people, name) {
		r.notes.people = append(r.notes.people, name)
	}
	return 1 + slices.Index(r.notes.people, name)
}

func (r *reader) actInLab(action string) {
	verb, argument, _ := strings.Cut(action, " ")
	switch {
	case action == "each line":
		r.next.eachLine = true
	case action == "looks back":
		r.next.looksBack = true
	case verb == "remembers":
		r.next.name = argument
	case verb == "repeats":
		require.Contains(r.t, r.notes.moves, argument)
		r.typeBlock(r.notes.moves[argument])
	default:
		require.Fail(r.t, "there is no such action", action)
	}
}

// readInLab does what a block asks for. No block is passed over unless the page says so.
func (r *reader) readInLab(c cue) {
	how := r.next
	block := commandsOf(c.language, c.body)
	if how.eachLine {
		block = commandsOf("sh", c.body)
	}
	r.remember(how.name, block)
	switch {
	case how.onlyReads, c.language == "go": // harness/listings checks listings
	case c.language == "diff":
		r.edit(c)
	case how.looksBack, block == nil:
		r.lookBack(c.body)
	default:
		if c.language != "sh" && !how.eachLine {
			r.lookBack(beforeFirstPrompt(c.body))
		}
		r.typeBlock(block)
	}
	r.next = manner{}
}

func (r *reader) remember(name string, block []command) {
	if name == "" {
		return
	}
	if r.notes.moves == nil {
		r.notes.moves = map[string][]command{}
	}
	for _, c := range block {
		c.answer = ""
		r.notes.moves[name] = append(r.notes.moves[name], c)
	}
}

func (r *reader) edit(c cue) {
	require.NotEmpty(r.t, c.file, "a diff needs <!-- edit: FILE --> on the line above it")
	file := filepath.Join(r.dir, c.file)
	edited, err := edit.Apply(testdir.Text(r.t, file), c.body)
	require.NoError(r.t, err)
	require.NoError(r.t, os.WriteFile(file, []byte(edited), 0o644))
}

// lookBack requires that the reader has seen the lines of an excerpt.
func (r *reader) lookBack(excerpt string) {
	var lines strings.Builder
	for line := range strings.Lines(excerpt) {
		lines.WriteString(prompted.ReplaceAllString(strings.TrimSuffix(line, "\n"), "$2") + "\n")
	}
	withoutPrompts := regexp.MustCompile(`(?m)^> `).ReplaceAllString(r.notes.screen, "") // a story has them too
	r.requireExcerpt(withoutPrompts, lines.String())
}

func beforeFirstPrompt(body string) (excerpt string) {
	for line := range strings.Lines(body) {
		if prompted.MatchString(strings.TrimSuffix(line, "\n")) {
			break
		}
		excerpt += line
	}
	return excerpt
}

// compareInLab requires all the lines that the page shows for a command. An error that it shows is no failure.
func (r *reader) compareInLab(c command, got outcome) outcome {
	if strings.HasPrefix(c.text, "make ") {
		r.notes.screen = ""
	}
	r.notes.screen += got.said
	r.requireExcerpt(got.said, c.answer)
	got.failed = got.failed && !refusal.MatchString(c.answer)
	return got
}

func (r *reader) requireExcerpt(said, excerpt string) {
	require.True(r.t, hasExcerpt(said, excerpt), "the lab says:\n%sThe terminal says:\n%s", excerpt, said)
}

// requireNoEdits also undoes them, so that a lab that has failed doesn't take the next pages with it.
func (r *reader) requireNoEdits() {
	status := exec.Command("sh", "-c", "git status --short && git restore .")
	status.Dir = r.dir
	changed, err := status.CombinedOutput()
	require.NoError(r.t, err, "%s", changed)
	if !r.t.Failed() {
		assert.Empty(r.t, string(changed), "the lab leaves the reader's clone changed")
	}
}
