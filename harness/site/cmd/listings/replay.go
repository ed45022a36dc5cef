package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/program"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/hunk"
)

const (
	// shownFolder is where a page says that the reader's program is.
	shownFolder = "../mine"
	// shownStore is where a page says that the reader's program listens.
	shownStore = "127.0.0.1:7070"
)

var (
	stagePage = regexp.MustCompile(`^docs/from-scratch/(?:(\d\d)-.*|(` + strings.Join(course.Parts(), "|") + `))\.md$`)
	signature = regexp.MustCompile("`(func [^`]+)`")
)

// shardsPages share one program: the page of the part, and the optional sequels that have its last pieces.
var shardsPages = []string{"docs/from-scratch/shards.md", "solutions/from-scratch/shards/operator-errors.md", "solutions/from-scratch/shards/upgrade.md"}

// replayedWith returns the pages that share a reader's program with the page at path, in their order.
func replayedWith(path string) []string {
	if slices.Contains(shardsPages, path) {
		return shardsPages
	}
	return []string{path}
}

// A replay does what the reader of a page does: it begins with the previous stage, types in each
// piece, and runs each command.
type replay struct {
	folder string // the reader's program
	ours   string // the stage that it must end as, from the root
}

// beginReplay makes the reader's folder, if p is the page of a stage or a part.
func (s *stage) beginReplay(ctx context.Context, p *page) error {
	m := stagePage.FindStringSubmatch(p.path)
	if m == nil {
		return nil
	}
	from := 8 // a part builds on the last stage
	if number, err := strconv.Atoi(m[1]); err == nil {
		from = number - 1
	}
	s.replay = &replay{folder: filepath.Join(s.scratch, "mine"), ours: "solutions/from-scratch/" + m[1] + m[2]}
	return s.succeed(ctx, fmt.Sprintf("make scratch FROM=%d", from))
}

// succeed runs a line whose output matters only if it fails.
func (s *stage) succeed(ctx context.Context, line string) error {
	said, status, err := s.bash(ctx, line)
	if err == nil && status != 0 {
		return fmt.Errorf("%s: exit status %d\n%s", line, status, strings.Join(said, "\n"))
	}
	return err
}

// typeIn applies a piece. A block of go is added to its file, at the end or above a declaration;
// a diff changes the file.
func (r *replay) typeIn(b block) error {
	name := b.directive.arg
	if name != filepath.Base(name) || filepath.Ext(name) != ".go" {
		return fmt.Errorf("piece: %q is not the name of a Go file", name)
	}
	file := filepath.Join(r.folder, name)
	text, err := os.ReadFile(file)
	if err != nil && !os.IsNotExist(err) {
		return err
	}
	lines := outputLines(text)
	switch {
	case b.info == "diff":
		lines, err = patch(lines, b.body)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	case b.info != "go":
		return errors.New("a piece is a block of go or of diff")
	case b.directive.options["above"] != "":
		at, err := startOf(b.directive.options["above"], lines)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		lines = slices.Concat(lines[:at], b.body, []string{""}, lines[at:])
	case len(lines) == 0:
		lines = b.body
	default:
		lines = slices.Concat(lines, []string{""}, b.body)
	}
	return os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644)
}

// startOf returns the line at which a function or a type begins, counting the comment above it.
func startOf(name string, lines []string) (int, error) {
	declares := regexp.MustCompile(`^(func|func \(.*?\)|type) ` + regexp.QuoteMeta(name) + `\b`)
	at := slices.IndexFunc(lines, declares.MatchString)
	if at < 0 {
		return 0, fmt.Errorf("there is no function or type %s to put the piece above", name)
	}
	for at > 0 && strings.HasPrefix(lines[at-1], "//") {
		at--
	}
	return at, nil
}

// patch applies a diff without line numbers. A line that begins with @@ starts a new hunk.
// A reader must be able to find each hunk, so it must fit in exactly one place.
func patch(lines, diff []string) ([]string, error) {
	_, hunks, err := hunk.Parse("@@\n" + strings.Join(diff, "\n"))
	if err != nil {
		return nil, fmt.Errorf("counting the fence, line %w", err)
	}
	text := strings.Join(lines, "\n") + "\n"
	for _, h := range hunks {
		if h.Lines == nil {
			continue
		}
		h.Place = "the file"
		if text, err = h.Apply(text, hunk.Exact); err != nil {
			return nil, fmt.Errorf("counting the fence, line %w", err)
		}
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n"), nil
}

// follow types in a piece, or builds the reader's program for a try or a launch. It ignores other blocks.
func (s *stage) follow(ctx context.Context, b block) error {
	switch {
	case !b.is("piece") && !b.is("try") && b.directive.options["launch"] == "":
		return nil
	case s.replay == nil:
		return fmt.Errorf("%s: only the page of a stage, docs/from-scratch/NN-name.md, has a program to work on", b.directive)
	case b.is("piece"):
		return s.replay.typeIn(b)
	}
	if err := s.succeed(ctx, s.real("go build -C "+shownFolder+" -o $TMP/store")); err != nil {
		return err
	}
	if name := b.directive.options["launch"]; name != "" {
		return s.launch(ctx, name)
	}
	return nil
}

// try returns what the block of a try directive should hold. A page opens with the run that ended
// the previous page, so a judge's verdict on the same program is remembered.
func (c *checker) try(ctx context.Context, s *stage, b block) ([]string, error) {
	if settings, ok := b.directive.options["store"]; ok {
		stop, err := s.startMine(ctx, settings)
		if err != nil {
			return nil, err
		}
		defer stop()
	}
	if len(b.body) == 0 || !strings.HasPrefix(b.body[0], "$ make judge-") {
		return s.run(ctx, b)
	}
	files, err := goFiles(s.replay.folder)
	if err != nil {
		return nil, err
	}
	key := sha256.Sum256(fmt.Append(nil, b.body[0], b.directive.options["exit"], files))
	if c.verdicts[key] == nil {
		c.verdicts[key], err = s.run(ctx, b)
	}
	if err != nil {
		delete(c.verdicts, key)
	}
	return c.verdicts[key], err
}

// startMine starts the reader's program on a free port, with more of its environment in settings.
func (s *stage) startMine(ctx context.Context, settings string) (stop func(), err error) {
	node := &program.Node{Name: "store", Dir: filepath.Join(s.scratch, "store-data"), Untouched: true}
	for setting := range strings.FieldsSeq(s.real(settings)) {
		if dir, ok := strings.CutPrefix(setting, "DIR="); ok {
			node.Dir = dir
		} else {
			node.Env = append(node.Env, setting)
		}
	}
	mine := program.New(program.Config{Command: []string{filepath.Join(s.scratch, "store")}, FirstStart: patience})
	spec, err := mine.Spec(ctx, node)
	if err != nil {
		return nil, err
	}
	world := real.NewWorld(ctx)
	process, err := world.Start(spec)
	if err == nil {
		_, err = mine.Await(ctx, node, process)
	}
	if err != nil {
		world.Close()
		return nil, fmt.Errorf("the reader's program did not start: %w", err)
	}
	s.store = node.Addr
	return func() { world.Close() }, nil
}

// goFiles returns the text of each Go file in a folder, by name.
func goFiles(folder string) (map[string]string, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".go" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(folder, e.Name()))
		if err != nil {
			return nil, err
		}
		files[e.Name()] = string(text)
	}
	return files, nil
}

// endReplay checks that the page has led to its stage, unless a sequel follows, and that it has the form of such a page.
func (c *checker) endReplay(s *stage, p *page) error {
	if s.replay == nil {
		return nil
	}
	got, err := goFiles(s.replay.folder)
	if err != nil {
		return err
	}
	want, err := goFiles(filepath.Join(c.root, s.replay.ours))
	if err != nil {
		return err
	}
	together := replayedWith(p.path)
	hasSequel := p.path != together[len(together)-1]
	both := maps.Clone(got)
	maps.Copy(both, want)
	for _, name := range slices.Sorted(maps.Keys(both)) {
		if got[name] != want[name] && !hasSequel {
			c.report(p, len(p.lines), "the pieces do not add up to %s/%s:\n%s", s.replay.ours, name, diff([]string{got[name]}, []string{want[name]}))
		}
	}
	source := strings.Join(slices.Collect(maps.Values(want)), "\n")
	for i, line := range p.prose() {
		for _, m := range signature.FindAllStringSubmatch(line, -1) {
			if !strings.Contains(source, m[1]+" {") {
				c.report(p, i+1, "%s does not declare %s", s.replay.ours, m[1])
			}
		}
	}
	c.checkRuns(p)
	return nil
}

// checkRuns checks that the reader runs something after each fold of pieces, and at the end.
func (c *checker) checkRuns(p *page) {
	untried := 0 // the line of the last piece, until a run follows
	for _, b := range p.blocks {
		switch {
		case b.is("try"):
			untried = 0
		case b.is("piece"):
			if untried > 0 && slices.Contains(p.lines[untried:b.line], "</details>") {
				c.report(p, untried, "no run follows this piece")
			}
			untried = b.line
		}
	}
	if untried > 0 {
		c.report(p, untried, "no run follows this piece")
	}
}
