#!/bin/sh
# usage: sandbox.sh N [RAFT]
# Starts the sandbox of step N, or says what to use instead. RAFT is plain or empty.
set -eu

scripts=$(dirname "$0")
dir=$(sh "$scripts/step.sh" "$1")
step=${1#0}
case ${2-} in
'') mode=-sandbox ;;
plain) mode=-plain-sandbox ;;
*)
	printf 'RAFT=%s: the only value is plain. Without RAFT, the nodes run Raft with its extensions.\n' "$2" >&2
	exit 1
	;;
esac
[ "$step" != 4 ] || sh "$scripts/move-stories.sh"
case $step in
4 | 5 | 6 | 7) exec sh "$scripts/run.sh" ./harness/lab/cmd/trace "$mode" "$dir" ;;
1) instead='Type your commands at the store itself: make run-1' ;;
*) instead="To be two clients at once, type make run-$step in two terminals." ;;
esac
{
	echo "Only steps 4 to 7 have a sandbox. $instead"
	echo "To watch a short test of step $step, one event at a time: make trace-$step"
} >&2
exit 1
