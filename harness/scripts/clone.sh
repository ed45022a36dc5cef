#!/bin/sh
# Says what the reader has changed in the clone in the current folder, and saves her work on an open exercise.
#
# The Makefile, the exercises' tool and package change (for make step-N, the trace and the sandbox) all ask this
# script. It must work before Go is known to, so it cannot be a package.
#
#   exercise              prints the number of the open exercise, such as 4.2 or hunt-5.27, if there is one
#   published             prints the last commit that the remote's main branch has too, and then its name in words
#   ours COMMIT           does the same for the last commit up to COMMIT that is not the reader's
#   changed COMMIT PATH…  prints the files that differ from COMMIT, new ones included, with a NUL after each
#   save                  saves the work on the open exercise
#   notice [GAP]          saves it too, and reminds the reader that the exercise is open
set -eu

# With "command" in place of env, the sh of macOS, bash 3.2, would end the script whenever git fails, even in a condition.
git() {
	env git --no-optional-locks -c diff.autoRefreshIndex=true -c diff.orderFile=/dev/null \
		-c core.safecrlf=false -c core.hooksPath=/dev/null -c i18n.commitEncoding=UTF-8 "$@"
}

exercise() {
	[ -e .git ] || return 0 # a download, which may lie in some other repository
	branch=$(git branch --show-current) || return
	case $branch in
	exercise/*) echo "${branch#exercise/}" ;;
	esac
}

published() { # COMMIT, and other commits that count as if the remote had them
	# A fork's origin has the reader's commits too, so upstream comes first.
	for branch in upstream/HEAD upstream/main origin/HEAD origin/main; do
		if commit=$(git merge-base "$@" "refs/remotes/$branch" 2>/dev/null); then
			echo "$commit git's ${branch%/*}"
			return
		fi
	done
	return 1
}

reached_by() { git rev-list -100 --walk-reflogs --extended-regexp --grep-reflog="$1" HEAD; }

# pulled prints the commits that the reader has pulled, or has merged from a remote or rebased on one.
pulled() {
	# Git notes a bare merge with its branch's full name, and a merge of FETCH_HEAD with its commit's.
	remote='((refs/)?remotes/|origin/|upstream/|FETCH_HEAD|@[{]u)'
	how="^(pull|merge ($remote|[0-9a-f]{40})).*: "
	reached_by "^rebase.*: checkout $remote"
	reached_by "$how(Fast-forward|checkout )" # a rebase begins with that checkout
	reached_by "${how}Merge made" | sed 's/$/^2/'
}

# not_hers prints the commits that it reads, except those that were made in this clone. She may merge or pull these too.
not_hers() {
	hers=$(reached_by '^(commit|cherry-pick|revert)|\((pick|reword|squash|fixup|continue)\): |: Merge made by')
	git rev-list --no-walk --stdin | grep -vxF "${hers:-none}" || true
}

# shellcheck disable=SC2086 # the list of commits is meant to be split
ours() {
	# What she has pulled through a fork or from a URL is ours, even if she has not fetched it from upstream.
	also_ours=$(pulled | not_hers)
	published "$1" $also_ours && return

	# Without a remote, a commit that changes only the steps is taken for the reader's.
	last=$(git rev-list -1 "$1" -- . ':!steps')
	commit=$(git merge-base "$1" "$last" $also_ours)
	echo "$commit commit $(git rev-parse --short "$commit")"
}

changed() {
	commit=$1
	shift
	git diff --name-only --no-renames -z "$commit" -- "$@"
	git ls-files --others --exclude-standard -z -- "$@"
}

# save adds a commit to refs/saved/NUMBER, and touches neither the branch nor the index. A commit on the branch
# would take in a lab's edit too, and git restore could no longer undo that.
# exercises/internal/tool/vanished.go reads the commit's title.
save() {
	id=$(exercise)
	[ -n "$id" ] || return 0
	index=$(git rev-parse --git-path index)
	copy=$index.saving.$$
	trap 'rm -f "$copy"' EXIT
	cp -p "$index" "$copy" # its date tells git which files to read again
	tree=$(export GIT_INDEX_FILE="$copy" && git add --all -- steps '*.go' && git write-tree)

	head=$(git rev-parse HEAD)
	title="seen on $head"
	last=$(git rev-parse --quiet --verify "refs/saved/$id") || last=
	[ "$tree" != "$(git rev-parse "$head^{tree}")" ] || return 0
	[ "$tree" != "$(git rev-parse "${last:-$head}^{tree}")" ] || return 0

	export GIT_AUTHOR_NAME=Learner GIT_AUTHOR_EMAIL=exercise@localhost
	export GIT_COMMITTER_NAME=Learner GIT_COMMITTER_EMAIL=exercise@localhost
	commit=$(git commit-tree --no-gpg-sign -p "${last:-$head}" -m "$title" "$tree")
	git update-ref "refs/saved/$id" "$commit"
}

notice() {
	id=$(exercise 2>/dev/null) || return 0 # the steps run without git too
	case $id in
	'') return ;;
	hunt-*) name="Hunt ${id#hunt-}" ;;
	*) name="Exercise $id" ;;
	esac
	printf '%b%s\n' "${1-}" "$name is open, so this runs the exercise's code instead of ours."
	echo 'To save your work and restore our code: make leave'
	sh "$0" save || echo 'Git could not back up your work. Copy it yourself before you undo anything.'
}

case ${1-} in
published) published HEAD ;;
exercise | ours | changed | save | notice) "$@" ;;
*)
	echo "$0 has no command '${1-}'. Its first lines list them." >&2
	exit 2
	;;
esac
