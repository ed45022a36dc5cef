package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
)

// notForPython matches the commands that need a store in Go, and the judge, which make languages
// runs on every Python stage and part.
var notForPython = regexp.MustCompile(`(?m)^\$ (go test|make sim-|make judge-|cat \S+\.go$)`)

// asInPython rewrites Go's output where the pages say that Python's differs.
var asInPython = strings.NewReplacer(
	`"Snapshot":{"Items":`, `"Snapshot":{"items":`,
	`"Version":100,"Sessions":`, `"version":100,"sessions":`,
	`,"Version":0,"Value":null,"Items":null,"More":false`, "",
)

func TestWhatTheBuildPagesTypeWorksInPython(t *testing.T) {
	for _, tool := range []string{"python3", "curl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip("needs " + tool)
		}
	}
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	lookAtSources(t, root)
	bin := t.TempDir()

	typed := 0
	follow := func(name, previous, stage string) {
		t.Run(stage, func(t *testing.T) {
			s, err := newStage(t.Context(), root, bin)
			require.NoError(t, err)
			defer s.close()
			r := pythonReader{t: t, s: s, p: readPage(t, name)}
			typed += r.follow(previous, stage)
		})
	}
	for n := 1; n <= 8; n++ {
		_, _, name := numbered(t, n)
		follow(name, fmt.Sprint(n-1), fmt.Sprint(n))
	}
	for _, part := range course.Parts() {
		follow("docs/from-scratch/"+part+".md", "8", part)
	}
	assert.Positive(t, typed)
	t.Logf("typed %d blocks", typed)
}

// A pythonReader follows a Build page with our Python stores.
type pythonReader struct {
	t *testing.T
	s *stage
	p *page
}

// follow types the page's commands, and returns how many blocks they filled. Up to the first piece
// they go to the previous stage, and from there on to the page's own.
func (r pythonReader) follow(previous, stage string) (typed int) {
	r.use(previous)
	firstPiece := slices.IndexFunc(r.p.blocks, func(b block) bool { return b.is("piece") })
	for i, b := range r.p.blocks {
		if i == firstPiece {
			r.use(stage)
		}
		isTyped := b.is("try") || b.is("shell")
		if isTyped && !notForPython.MatchString(strings.Join(b.body, "\n")) {
			r.try(b)
			typed++
		}
	}
	return typed
}

// use makes a Python stage the reader's program, in the place where a replay builds the Go.
func (r pythonReader) use(stage string) {
	r.s.replay = &replay{folder: r.t.TempDir()}
	require.NoError(r.t, r.s.succeed(r.t.Context(), "make scratch IN=python FROM="+stage))
	script := fmt.Sprintf("#!/bin/sh\nexec python3 %q\n", filepath.Join(r.s.replay.folder, "main.py"))
	require.NoError(r.t, os.WriteFile(filepath.Join(r.s.scratch, "store"), []byte(script), 0o755))
}

// try types a block. If it has a store of its own, that must survive, and start again in its directory.
func (r pythonReader) try(b block) {
	ctx := r.t.Context()
	if part := b.directive.options["launch"]; part != "" {
		require.NoError(r.t, r.s.launch(ctx, part))
	}
	settings, hasStore := b.directive.options["store"]
	if !hasStore {
		r.compare(b)
		return
	}

	withStore := func(do func()) {
		stop, err := r.s.startMine(ctx, settings)
		require.NoError(r.t, err, "%s:%d", r.p.path, b.line)
		defer stop()
		do()
	}
	isUp := func() {
		require.NoError(r.t, r.s.succeed(ctx, r.s.real("curl -sS http://"+shownStore)), "%s:%d: the store has ended", r.p.path, b.line)
	}
	withStore(func() {
		r.compare(b)
		isUp()
	})
	withStore(isUp)
}

// compare runs a block's commands on whatever is running. They must succeed, and print what the page
// shows unless a later piece changes that.
func (r pythonReader) compare(b block) {
	if _, unfinished := b.directive.options["unfinished"]; unfinished {
		_, err := r.s.run(r.t.Context(), b)
		assert.NoError(r.t, err, "%s:%d", r.p.path, b.line)
		return
	}

	options := maps.Clone(b.directive.options)
	delete(options, "store")
	b.directive = &directive{verb: b.directive.verb, arg: b.directive.arg, options: options}
	b.body = slices.Clone(b.body)
	for i, line := range b.body {
		if !strings.HasPrefix(line, "$ ") {
			b.body[i] = asInPython.Replace(line)
		}
	}
	c := &checker{root: r.s.root}
	c.compare(r.t.Context(), r.s, r.p, b)
	for _, finding := range c.findings {
		r.t.Error(finding)
	}
}
