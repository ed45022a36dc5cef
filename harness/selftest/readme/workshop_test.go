package readme_test

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/testdir"
)

var (
	// experimentBlock matches a transcript in a teacher's notes. The slides have every Experiment.
	experimentBlock = regexp.MustCompile("(?s)<!-- Experiment -->\n```text\n(.*?)```")
	// exchange matches a terminal's number, its prompt and a command.
	exchange = regexp.MustCompile(`(?m)^(\d?)([$>]) (.*)\n`)
	// startsProgram matches an experiment before which the class leaves its shells.
	startsProgram = regexp.MustCompile(`^1?\$ `)
	processID     = regexp.MustCompile(`\(pid (\d+)\)`)
)

// The second time, every experiment meets the data of a rehearsal.
func TestTheRouteOfEachWorkshopCanBeTypedTwice(t *testing.T) {
	dir := clone(t, repository(t))
	env := newcomer(t)
	requireFreePorts(t)
	pages, err := filepath.Glob(filepath.Join(dir, "docs/workshop*.md"))
	require.NoError(t, err)
	pages = slices.DeleteFunc(pages, func(page string) bool { return !experimentBlock.MatchString(testdir.Text(t, page)) })
	require.Len(t, pages, 2, "the plans with experiments: one machine and transactions")
	for _, round := range []string{"first", "second"} {
		for _, page := range pages {
			t.Run(round+"/"+filepath.Base(page), func(t *testing.T) {
				p := pair{t: t, dir: dir, env: env, terminals: map[int]*terminal{}}
				for _, m := range experimentBlock.FindAllStringSubmatch(testdir.Text(t, page), -1) {
					p.typeExperiment(m[1])
				}
				p.leaveShells()
			})
		}
	}
}

// pair is a reader in a workshop, where the prompts alone say what to type where.
type pair struct {
	reader
	pid         string // of the store that started last
	justResumed bool   // whether the last command was fg
}

func (p *pair) typeExperiment(transcript string) {
	if startsProgram.MatchString(transcript) {
		p.leaveShells()
	}
	answers := exchange.Split(transcript, -1)[1:]
	for i, m := range exchange.FindAllStringSubmatch(transcript, -1) {
		p.current = p.number(cmp.Or(m[1], "1"))
		require.Equal(p.t, m[2] == "$", p.terminal().atBash, "the prompt of %s", m[0])
		switch command := m[3]; {
		case controlKeys[command] != "":
			p.act(command)
		case command == "fg":
			p.act("resumes")
			p.justResumed = true
		case command == "kill -9 PID":
			victim := p.terminals[1]
			offset := len(victim.since(0))
			p.expect("kill -9 "+p.pid, answers[i])
			victim.await(offset, command, nil)
		default:
			p.expect(command, answers[i])
		}
	}
}

// expect types a command and compares the answer. A test types faster than news travels between
// nodes, or than a paused server catches up, so status and the read after fg may be repeated.
func (p *pair) expect(command, answer string) {
	var got outcome
	answered := func() bool {
		got = p.terminal().enter(command)
		return hasExcerpt(got.said, answer)
	}
	if command == "status" || p.justResumed {
		poll.Until(p.t.Context(), 30*time.Second, answered)
	} else {
		answered()
	}
	p.justResumed = false
	require.True(p.t, hasExcerpt(got.said, answer), "the notes say:\n%sThe terminal says:\n%s", answer, got.said)
	require.Equal(p.t, refusal.MatchString(answer), got.failed, "whether this has failed:\n%s", got.said)
	if m := processID.FindStringSubmatch(got.said); m != nil {
		p.pid = m[1]
	}
}

func (p *pair) leaveShells() {
	for _, p.current = range slices.Sorted(maps.Keys(p.terminals)) {
		if !p.terminal().atBash {
			p.act("ctrl-D")
		}
	}
}

// eraseLine ends make's line of progress.
const eraseLine = "\x1b[K"

// hasExcerpt reports whether said has the excerpt's lines, in order. "…" stands for any text, and spacing may differ.
func hasExcerpt(said, excerpt string) bool {
	pattern := "(?m)"
	for line := range strings.Lines(excerpt) {
		words := strings.Join(strings.Fields(regexp.QuoteMeta(line)), " +")
		pattern += "^ *" + strings.ReplaceAll(words, "…", ".*") + " *$(?s:.*)"
	}
	return regexp.MustCompile(pattern).MatchString(strings.ReplaceAll(said, eraseLine, "\n"))
}

func TestAnExcerptTellsAnAccidentFromItsCure(t *testing.T) {
	const said = "scan\n\"a\" = \"38\", version 2\n\"b\"  =  \"1\", version 3\n2 keys\n"
	assert.True(t, hasExcerpt(said, "\"b\" = \"1\", version …\n2 keys\n"))
	assert.False(t, hasExcerpt(said, "\"a\" = \"39\", version …\n"))
	assert.False(t, hasExcerpt(said, "\"a\" … version 3\n"))
	assert.False(t, hasExcerpt(said, "2 keys\n\"a\" …\n"))
}
