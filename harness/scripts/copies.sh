#!/bin/sh
# usage: copies.sh
# Makes the files on each line of solutions/from-scratch/copies.txt the same. The file that you have changed since
# the last commit is copied to the others. If there is none, the first is. So no uncommitted change is lost.
set -eu
CDPATH='' cd solutions/from-scratch

same() { # FILES
	for file; do cmp -s "$1" "$file" || return; done
}

# shellcheck disable=SC2086 # the lists are meant to be split
grep '^[^#]' copies.txt | while read -r files; do
	if same $files; then continue; fi
	changed=
	for file in $files; do
		if [ -e "$file" ] && ! git show "HEAD:./$file" 2>/dev/null | cmp -s - "$file"; then changed="$changed $file"; fi
	done
	if ! same $changed; then
		echo "In solutions/from-scratch, these must be the same, and have different changes:$changed" >&2
		echo 'Keep one, and git restore the others. If they are meant to differ, correct copies.txt there.' >&2
		exit 1
	fi

	set -- $changed $files
	for file in $files; do
		if same "$1" "$file"; then continue; fi
		cp "$1" "$file"
		echo "copied $1 to $file, in solutions/from-scratch"
	done
done
