#!/bin/sh
# usage: copies.sh
# Makes the files on each line of solutions/from-scratch/copies.txt the same. The file that has changed since the
# last commit in which they agreed is copied to the others. So no change is lost, committed or not.
set -eu
CDPATH='' cd solutions/from-scratch

same() { # FILES
	for file; do cmp -s "$1" "$file" || return; done
}

# agreed prints the last commit in which the files that it has were the same, or nothing.
agreed() { # FILES
	for commit in $(git rev-list HEAD -- "$@" 2>/dev/null); do
		if [ "$(git ls-tree "$commit" -- "$@" | cut -f 1 | cut -d ' ' -f 3 | sort -u | wc -l)" -le 1 ]; then
			echo "$commit"
			return
		fi
	done
}

# shellcheck disable=SC2086 # the lists are meant to be split
grep '^[^#]' copies.txt | while read -r files; do
	if same $files; then continue; fi
	base=$(agreed $files)
	changed=
	for file in $files; do
		[ -e "$file" ] || continue
		if [ -z "$base" ] || ! git show "$base:./$file" 2>/dev/null | cmp -s - "$file"; then changed="$changed $file"; fi
	done
	if ! same $changed; then
		echo "In solutions/from-scratch, these must be the same, and have different changes:$changed" >&2
		echo 'Copy the right one over the others. If they are meant to differ, correct copies.txt there.' >&2
		exit 1
	fi

	set -- $changed $files
	for file in $files; do
		if same "$1" "$file"; then continue; fi
		cp "$1" "$file"
		echo "copied $1 to $file, in solutions/from-scratch"
	done
done
