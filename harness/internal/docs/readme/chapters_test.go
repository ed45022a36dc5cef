package readme_test

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

// chapters are in the order of the course. The last chapter is missing, because it needs real databases.
var chapters = []string{
	"01-map", "02-concurrency", "03-server", "04-journal", "05-replication", "06-catchup", "07-failover",
	"08-transactions", "members", "08-partitions", "08-two-phase-commit",
}

func TestTheChaptersNeedOnlyAClone(t *testing.T) {
	root := repository(t)
	home := emptyHome(t, root)
	t.Setenv("REPOSITORY", root)
	succeed(t, home, `git clone --quiet "$REPOSITORY" zeyrho`)
	followChapters(t, filepath.Join(home, "zeyrho"))
	require.NoDirExists(t, filepath.Join(home, "mine"))
}

func TestTheChaptersNeedOnlyTheDownload(t *testing.T) {
	dir := unpackDownload(t, repository(t))
	decoys := t.TempDir()
	for _, name := range []string{"go", "make"} {
		require.NoError(t, os.WriteFile(filepath.Join(decoys, name), []byte("#!/bin/sh\nexit 127\n"), 0o755))
	}
	followChapters(t, dir, "PATH="+decoys+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// followChapters types the chapters in dir/docs, as one reader whose stores keep their data from chapter to chapter.
func followChapters(t *testing.T, dir string, settings ...string) {
	// The chapters kill and wipe whatever they find on the course's ports.
	for port := 7003; port <= 7220; port++ {
		require.False(t, listens(strconv.Itoa(port)), "port %d is in use: stop your stores first", port)
	}
	env := slices.Concat(newcomer(t), settings)
	scratch := t.TempDir()
	for _, name := range chapters {
		t.Run(name, func(t *testing.T) {
			page := testdir.Text(t, filepath.Join(dir, "docs", name+".md"))
			r := reader{t: t, page: page, dir: dir, env: slices.Clip(env), scratch: scratch}
			r.follow()
		})
	}
}

// newcomer returns the environment of a user who has never run a store. Only Go's caches are shared with ours.
func newcomer(t *testing.T) []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return setting.MatchString(v) || strings.HasPrefix(v, "XDG_") })
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOPATH", "GOENV"} {
		env = append(env, name+"="+strings.TrimSpace(succeed(t, ".", "go env "+name)))
	}
	return append(env, "HOME="+t.TempDir(), "NO_COLOR=1")
}
