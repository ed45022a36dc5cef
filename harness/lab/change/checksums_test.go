package change_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
)

func TestOnlyThePublishedStepsAreOurs(t *testing.T) {
	edit := func(c clone) { c.Write(file, code+"\nfunc init() {}\n") }
	push := func(c clone) { c.Commit(); c.Git("update-ref", "refs/remotes/origin/main", "HEAD") }
	remove := func(c clone, name string) { require.NoError(c.t, os.RemoveAll(filepath.Join(c.Dir, name))) }
	for name, test := range map[string]struct {
		do     func(clone)
		isOurs bool
	}{
		"a clone":         {func(clone) {}, true},
		"a download":      {func(c clone) { remove(c, ".git") }, true},
		"a handout":       {func(c clone) { c.Git("update-ref", "-d", "refs/remotes/origin/main") }, true},
		"a page or notes": {func(c clone) { c.Write("steps/01-map/README.md", ""); c.Write("steps/notes.txt", "") }, true},

		"an edit":                   {edit, false},
		"a commit":                  {func(c clone) { edit(c); c.Commit() }, false},
		"a commit in her fork":      {func(c clone) { edit(c); push(c) }, false},
		"a test in her fork":        {func(c clone) { c.Write("steps/01-map/kv/her_test.go", "package kv\n"); push(c) }, false},
		"a story in her fork":       {func(c clone) { c.Write("steps/01-map/stories/her.story", ""); push(c) }, false},
		"a deletion in her fork":    {func(c clone) { remove(c, file); push(c) }, false},
		"an exercise":               {func(c clone) { c.Git("switch", "-qc", "exercise/1.1"); edit(c); c.Commit() }, false},
		"an edit in a new download": {func(c clone) { remove(c, ".git"); edit(c) }, false},
		"an edit and make refresh":  {func(c clone) { edit(c); c.RecordChecksums(); c.Commit() }, false},
		"an edit to the harness":    {func(c clone) { c.Write("harness/matrix/hers.go", "package matrix\n") }, false},
		"an overlay":                {func(c clone) { c.t.Setenv("GOFLAGS", "-overlay=hers.json") }, false},
		"no checksums":              {func(c clone) { remove(c, change.ChecksumFile); push(c) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClone(t)
			test.do(c)
			assert.Equal(t, test.isOurs, c.find().IsOurs())
		})
	}
}
