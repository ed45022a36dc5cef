# shellcheck shell=sh disable=SC2154 # the scripts that read this file set $here
# Read by judge.sh, launch.sh and sim.sh. It builds the programs that judge a reader's store.
#
# These programs import the steps, and an exercise or a hunt breaks a step on purpose. A judge that
# sends requests through a broken client would blame a store that is right. So on an exercise's branch, they
# are built from a copy of the commit that the exercise began from.

. "$here/build-failure.sh"
. "$here/clock.sh"
. "$here/output.sh"

# exercise_base prints the commit that the current exercise began from, or nothing if there is no
# exercise. exercises/internal/tool/git.go writes it into the first commit of the exercise's branch.
exercise_base() {
	id=$(sh "$here/clone.sh" exercise 2>/dev/null) || return 0 # exercises need a repository that git can read
	[ -n "$id" ] || return 0
	begun=$(git log -1 --no-show-signature --format=%b --encoding=UTF-8 --basic-regexp --grep="^begun: $id\$") || return
	[ -n "$begun" ] || [ "$(git rev-parse --is-shallow-repository)" = false ] || return
	printf '%s\n' "$begun" | sed -n 's/^from .* at \([0-9a-f]\{12\}\)[0-9a-f]*$/\1/p'
}

if ! base=$(exercise_base); then
	printf '%s\n' 'Git cannot tell where this exercise began. Type make leave, or in a shallow clone: git fetch --unshallow' \
		'This says nothing about your store.' >&2
	exit 3
fi
if [ -n "$base" ]; then
	sources=$build/commit-$base
	programs=$sources/bin
	origin="commit $base, where this exercise began"
else
	sources=.
	programs=$build
	origin='this clone'
fi

# copy_base fills $sources. The folder gets its name last, so an interrupted copy is never used.
copy_base() {
	mkdir -p "$build" &&
		rm -rf "$build"/commit-* && # those of earlier exercises
		copy=$(mktemp -d "$build/copy.XXXXXX") &&
		git archive -o "$copy/commit.tar" "$base" &&
		tar -xf "$copy/commit.tar" -C "$copy" &&
		rm "$copy/commit.tar" &&
		mv "$copy" "$sources"
}

compile() { # PACKAGE, NAME, FLAGS...
	package=$1 name=$2
	shift 2
	if [ ! -d "$sources" ]; then
		copy_base || return
	fi
	# The linker is quicker without a debugger's tables.
	mkdir -p "$programs" &&
		absolute=$(CDPATH='' cd -P "$programs" && pwd -P) &&
		with_less_gc go build -C "$sources" -ldflags '-s -w' "$@" -o "$absolute/$name" "./$package"
}

build_program() { # TITLE, PACKAGE, NAME, FLAGS...: builds $programs/NAME, or ends the script
	title=$1
	shift
	clock "building $1:" compile "$@" && return
	printf '%s\n' '' "$title cannot be built from $origin. The lines above say why." 'This says nothing about your store.' >&2
	explain_build_failure >&2
	exit 3 # as when the judge itself cannot work; 1 would mean a broken guarantee
}

# hand_over_if_older lets the exercise's own version of the running script take over, if the programs had other
# folders when the exercise began.
hand_over_if_older() { # the script's ARGUMENTS
	if [ -n "$base" ] && { [ -d "$sources" ] || copy_base; } && [ ! -d "$sources/harness/judge/cmd" ]; then
		exec sh "$sources/harness/scripts/${0##*/}" "$@"
	fi
}

# build_judge builds $programs/judge, or ends the script.
build_judge() { # the script's ARGUMENTS
	hand_over_if_older "$@"

	# A new reader waits for this build; first-verdict.sh measures how long. Most of the judge only waits for a
	# store, so it does without inlining, which is slow to compile. The checkers and the watch on system calls keep it.
	# The standard library gets no flags, so that the store and the reader's own commands share it with the judge.
	set --
	for packages in zeyrho/... github.com/... golang.org/x/...; do
		set -- "$@" -gcflags "$packages=-dwarf=false -l"
	done
	for packages in github.com/anishathalye/porcupine zeyrho/harness/rig/check zeyrho/harness/rig/history \
		zeyrho/harness/judge/raft/raftwatch zeyrho/harness/rig/power; do
		set -- "$@" -gcflags "$packages=-dwarf=false"
	done
	build_program 'The judge' harness/judge/cmd/judge judge "$@"
}
