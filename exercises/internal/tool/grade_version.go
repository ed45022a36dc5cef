package tool

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"zeyrho/harness/exercise"
)

// A teacher may update the course in mid-term. An exercise may then be in another package, and new tests may need
// code that a student's branch lacks. So work is judged by the version of the course that it was written for.
// That version always comes from our own history, never from the student's.

// earlierTree holds an earlier version while it judges.
const earlierTree = ".build/grade-earlier"

// judgeByItsVersion judges a clone's work by the version that it was written for. Work that fails there also gets
// today's tests, because the update may have corrected one.
func judgeByItsVersion(ctx context.Context, limit time.Duration, e exercise.Exercise, clone string) result {
	if r, fetched := fetch(e, clone); !fetched {
		return r
	}
	commit, err := earlierVersion(e.ID)
	if err != nil {
		return notJudged(e, clone, "Git cannot tell which version of the course this work is for: %v", err)
	}
	copied, err := checkOutFetched(e) // the earlier version would not recognise today's answer
	if commit == "" || copied || err != nil {
		return judgeFetched(ctx, limit, e, clone)
	}

	fmt.Fprintf(os.Stderr, "  It was written for commit %.12s, so that commit's tests judge it (-latest uses today's) …\n", commit)
	then := judgeAt(ctx, commit, limit, e, clone)
	if then.Verdict == "solved" || then.Verdict == "same as ours" || ctx.Err() != nil {
		return then
	}
	if now := judgeFetched(ctx, limit, e, clone); now.Verdict == "solved" {
		return now
	}
	return then
}

// earlierVersion returns our commit for which the fetched work was written, or "" if that has today's code.
func earlierVersion(id string) (string, error) {
	commit, err := sh(`git -C .build/grade merge-base HEAD FETCH_HEAD || test $? = 1`)
	if err == nil && commit == "" {
		commit, err = mostAlike(id)
	}
	if err != nil {
		return "", err
	}
	changed, err := sh(`git diff --name-only "$1" HEAD -- `+judgingFolders, commit)
	if changed == "" {
		return "", err
	}
	return commit, err
}

// judgingFolders are the folders that a verdict depends on. Of their pages, only an exercise's counts.
const judgingFolders = "steps harness exercises ':!steps/*.md' ':!harness/*.md'"

// mostAlike serves a branch that shares no commit with ours: a hunt, or work in a handout. It returns our latest
// commit that differs in the fewest files from where the branch began, or from where it last merged an update.
func mostAlike(id string) (string, error) {
	return sh(`cd .build/grade
		begun=$(git log -1 --format=%H --grep="^begun: $1$" FETCH_HEAD)
		test -n "$begun" || begun=$(git rev-parse FETCH_HEAD)
		merged=$(git rev-list -1 --merges "$begun..FETCH_HEAD")
		git log --format="%H ${merged:-$begun}" HEAD |
			git diff-tree --stdin --always -r -- `+judgingFolders+` |
			awk '
				/^:/ { files[n]++; next }
				{ commits[++n] = $1 }
				END {
					best = 1
					for (i = 2; i <= n; i++) if (files[i] + 0 < files[best] + 0) best = i
					print commits[best]
				}'`, id)
}

// judgeAt has the program of an earlier commit grade a clone. Only that program knows its exercises and hunts.
func judgeAt(ctx context.Context, commit string, limit time.Duration, e exercise.Exercise, clone string) result {
	defer func() { _, _ = sh(`rm -rf "$1"; git worktree prune`, earlierTree) }()
	if _, err := sh(`rm -rf "$1"; git worktree add --quiet --force --detach "$1" "$2"`, earlierTree, commit); err != nil {
		return notJudged(e, clone, "Git cannot check out commit %.12s: %v", commit, err)
	}

	path, _ := filepath.Abs(clone)
	out, _, _ := output(ctx, noLimit, `cd "$1" && shift && exec 2>errors.txt &&
		go build -buildvcs=false -o .build/exercises ./exercises && exec .build/exercises grade "$@"`,
		earlierTree, "-json", "-limit", limit.String(), e.ID, path)
	var r result
	if json.Unmarshal([]byte(out), &r) != nil {
		said, _ := sh(`tail "$1/errors.txt"`, earlierTree)
		return notJudged(e, clone, "This work is for commit %.12s, which cannot grade it here. Have the student merge your update. It says:\n%s", commit, said)
	}
	r.Clone, r.Commit = clone, commit
	return r
}
