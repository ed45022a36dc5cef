#!/bin/sh
# usage: move-stories.sh
# Moves the stories that make sandbox-4 once saved in harness/internal/stories/sandbox04 to step 04's other stories.
# Git leaves an untracked story in that folder, and may put a committed one into harness/lab/sandbox/sandbox04.
set -eu

to=steps/04-journal/stories
for old in harness/internal/stories/sandbox04/*.[tT][xX][tT] harness/lab/sandbox/sandbox04/*.[tT][xX][tT]; do
	[ -f "$old" ] || continue
	[ -z "$(sh "$(dirname "$0")/clone.sh" exercise 2>/dev/null)" ] || exit 0 # the move would become part of its answer

	name=${old##*/}
	new=$to/$name copies=1
	while [ -e "$new" ] || [ -L "$new" ]; do
		copies=$((copies + 1))
		new=$to/${name%.*}-$copies.txt
	done
	mv "$old" "$new"
	rmdir -p "${old%/*}" 2>/dev/null || true # only those that are empty
	echo "Your story $old is now $new, so that make step-4 runs it." >&2
done
