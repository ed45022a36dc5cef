package main

import (
	"bytes"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"zeyrho/harness/internal/docs/play"
)

// still returns what a play directive names, and checks its pictures.
func (c *checker) still(ctx context.Context, p *page, b block) ([]string, error) {
	written, err := play.Read(c.root, b.directive.arg)
	if err != nil {
		return nil, err
	}
	still, err := written.Still(ctx, c.root, p.path)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(still.Pictures)) {
		c.checkPicture(p, b.line, name, still.Pictures[name])
	}
	return still.Markdown, nil
}

// checkPicture checks that the file with that path from the root holds what a program has drawn.
func (c *checker) checkPicture(p *page, line int, name string, want []byte) {
	file := filepath.Join(c.root, filepath.FromSlash(name))
	got, _ := os.ReadFile(file) // a missing file differs
	switch {
	case bytes.Equal(got, want):
	case !c.refresh:
		c.report(p, line, "%s is not what the command draws", name)
	default:
		if err := os.WriteFile(file, want, 0o644); err != nil {
			c.report(p, line, "%v", err)
		}
		c.changed = append(c.changed, name)
	}
}
