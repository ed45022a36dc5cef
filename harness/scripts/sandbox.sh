#!/bin/sh
# usage: sandbox.sh N
# Starts the sandbox of step N, or says what to use instead.
set -eu

scripts=$(dirname "$0")
dir=$(sh "$scripts/step.sh" "$1")
step=${1#0}
[ "$step" != 4 ] || sh "$scripts/move-stories.sh"
case $step in
4 | 5 | 6 | 7) exec sh "$scripts/run.sh" ./harness/lab/cmd/trace -sandbox "$dir" ;;
1) instead='Type your commands at the store itself: make run-1' ;;
*) instead="To be two clients at once, type make run-$step in two terminals." ;;
esac
{
	echo "Only steps 4 to 7 have a sandbox. $instead"
	echo "To watch a short test of step $step, one event at a time: make trace-$step"
} >&2
exit 1
