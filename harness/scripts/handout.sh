#!/bin/sh
# usage: handout.sh FOLDER
# Makes a copy of the course for students: the last commit, without the challenges' answers and
# without the history that holds them.
set -eu

usage='usage: sh harness/scripts/handout.sh FOLDER

Makes FOLDER a new git repository that holds the last commit of this clone, without
the answers to the challenges. FOLDER must be new or empty, and outside this clone.
docs/grading.md says what the copy lacks, and what it cannot hide.'

die() {
	printf '%s\n' "$@" >&2
	exit 1
}

case $#:${1-} in
1:-h | 1:-help | 1:--help) echo "$usage" && exit ;;
1:[!-]*) to=$1 ;;
*) echo "$usage" >&2 && exit 2 ;;
esac
case $to in
\~/*) to=$HOME/${to#??} ;; # zsh leaves the tilde in TO=~/class as it is
esac

# The answers, and the tests that quote them or do not compile without them.
answers=harness/internal/mistakes
set -- ":!$answers" ':!harness/internal/judge/*_test.go' ':!harness/internal/judge/testdata/wrong' \
	':!harness/simulate/*_test.go' ':!harness/house/handout_test.go'

unset CDPATH GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE # a hook sets those of git, and they name this clone
root=$(cd -P "$(dirname "$0")/../.." && pwd -P)
if [ ! -e "$root/.git" ] || ! git -C "$root" rev-parse --quiet --verify HEAD >/dev/null; then
	die "The copy is made from the last commit, and git finds none in $root. Use a clone of your own."
fi
case $(git -C "$root" branch --show-current) in
exercise/*) die 'An exercise has changed the sources on this branch. First type: make leave' ;;
esac

if [ -e "$to" ] || [ -L "$to" ]; then
	[ -d "$to" ] || die "$to is not a folder. Name a new one."
	contents=$(ls -A "$to")
	[ -z "$contents" ] || die "$to is not empty, and it is left as it is. Name a new folder."
fi
above=$to # the nearest folder that exists
while [ ! -d "$above" ]; do above=$(dirname "$above"); done
case $(cd -P "$above" && pwd -P)/ in
"$root"/*) die "$to is inside the course's repository. Name a folder outside it, such as ../handout." ;;
esac
if ! mkdir -p "$to" || [ ! -w "$to" ]; then
	die "You may not write to $to. Name another folder."
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
git -C "$root" archive -o "$work/course.tar" HEAD -- . "$@"
cd -P "$to"
tar -xf "$work/course.tar"

git init --quiet --template=
git symbolic-ref HEAD refs/heads/main
# A link to the answers becomes plain text, because a broken link would stop make docs.
git grep --no-index -l "](.*$answers" -- '*.md' | while read -r page; do
	sed "s|\[\([^]]*\)]([./]*${answers}[^)]*)|\1|g" "$page" >"$work/page"
	cat "$work/page" >"$page"
done
git add --all --force
git -c user.name=Zeyrho -c user.email=handout@localhost -c core.hooksPath=/dev/null -c gc.auto=0 -c maintenance.auto=false \
	commit --quiet --no-gpg-sign -m 'Hand out the course'

echo "The students' copy is in $to. Push it to a new repository, and have the class clone that."
if [ -n "$(git -C "$root" --no-optional-locks status --porcelain)" ]; then
	echo 'It lacks the changes that you have not committed.'
fi
