#!/bin/sh
# usage: fresh.sh N
# Removes step N's data from the default location; see package steps/02-concurrency/place.
# While a cluster is running there, nothing is removed. If GROUP is set, only that group's
# data is removed.
set -eu

dir=$(sh "$(dirname "$0")/step.sh" "${1-}")
number=${dir#steps/}
number=${number%%-*}
case $(uname -s) in
Darwin) state="$HOME/Library/Application Support" ;;
*) state=$HOME/.local/state ;;
esac
state=${XDG_STATE_HOME:-$state}
old=${TMPDIR:-/tmp}
old=${old%/}/zeyrho-$number # where earlier editions kept it
user=$(id -u)
set -- "$state/zeyrho/$number"* "$old"*"-$user" "$old"*"-$user"[.-]*
[ -z "${GROUP-}" ] || set -- "$state/zeyrho/$number-$GROUP"
for path; do
	pid=$(sed -n 's/.*"PID":\([0-9]*\).*/\1/p' "$path/running" 2>/dev/null || true)
	if [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null; then
		echo "process $pid is still running its nodes in $path: end it first" >&2
		exit 1
	fi
done
for path; do
	if [ -e "$path" ]; then
		rm -rf "$path"
		echo "removed: $path"
	fi
done
