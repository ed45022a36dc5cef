#!/bin/bash
# usage: bash harness/scripts/first-verdict.sh
# Measures how long a new reader waits for the first verdict of make judge-1, from empty caches. It compares that
# with go build std, so that the figure means the same on every machine. The ratio should stay below 0.9 on two
# idle cores: on Linux, put taskset -c 0,1 in front. Modules that have been downloaded stay.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/clone"
git ls-files -z --cached --others --exclude-standard | tar -cf - --null -T - | tar -xf - -C "$work/clone"
cd "$work/clone"
unset MINE RUN ONLY MAP FROM
make -s scratch >/dev/null

measure() { # NAME, COMMAND...: prints the seconds on the clock, in user mode and in the kernel
	local TIMEFORMAT='%R %U %S' name=$1
	shift
	{ time GOCACHE=$work/cache-$name "$@" >"$work/$name.txt" 2>&1; } 2>&1
}

# The new store fails its first test, which ends the run.
judge=$(measure judge make judge-1) || true
if ! grep -q '✗ hello' "$work/judge.txt"; then
	cat "$work/judge.txt" >&2
	echo 'make judge-1 gave no verdict on hello, so there is nothing to measure.' >&2
	exit 1
fi
std=$(measure std go build std) || { cat "$work/std.txt" >&2 && exit 1; }

echo "$judge $std" | LC_ALL=C awk '{
	gsub(",", ".")
	printf "%-14s %8s %10s\n", "seconds", "clock", "processor"
	printf "%-14s %8.1f %10.1f\n", "make judge-1", $1, $2 + $3
	printf "%-14s %8.1f %10.1f\n", "go build std", $4, $5 + $6
	printf "%-14s %8.2f %10.2f\n", "ratio", $1 / $4, ($2 + $3) / ($5 + $6)
}'
