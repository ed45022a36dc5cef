package main

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
)

const repository = "../../../.."

func writeSource(t testing.TB, source mistakes.Source) store {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, source.Write(dir))
	return store{dir: dir}
}

// writeStore returns a diff in package mistakes, as a reader would have written it.
func writeStore(t testing.TB, name string) store {
	source, err := mistakes.Load(repository, name)
	require.NoError(t, err)
	return writeSource(t, source)
}

func diffsIn(t testing.TB, folders ...string) []mistakes.Diff {
	all, err := mistakes.In(folders...)
	require.NoError(t, err)
	require.NotEmpty(t, all)
	return all
}

// choose returns one of the stores in s, which must hold what mistakes.Combine has returned.
func (s store) choose(name string) store {
	return store{s.dir, []string{mistakes.Variable + "=" + name}}
}

// combination holds the simulator's own diffs on one base.
type combination struct {
	compile sync.Once
	source  mistakes.Source
	alone   []string
}

var combinations sync.Map // of *combination, by base

// sharedStore is writeStore for one of the simulator's own diffs. Compiling a store takes as long as
// several seeds, so those on the same base share a program.
func sharedStore(t testing.TB, name string) store {
	d, err := mistakes.Named(name)
	require.NoError(t, err)
	own := []string{mistakes.Simulator, mistakes.SimulatorProps}
	require.Contains(t, own, d.Folder)

	found, _ := combinations.LoadOrStore(d.On, new(combination))
	c := found.(*combination)
	c.compile.Do(func() {
		c.source, c.alone, err = mistakes.CombineDiffs(repository, d.On, diffsIn(t, own...))
		require.NoError(t, err)
		writeSource(t, c.source).compile(t)
	})
	if slices.Contains(c.alone, name) {
		return writeStore(t, name)
	}
	return writeSource(t, c.source).choose(name)
}
