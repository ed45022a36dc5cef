#!/bin/sh
# usage: break.sh [-seed N] [EXPERIMENT]
# Builds the harness and runs an experiment of docs/real-systems.md, or lists them. The experiments
# are a module of their own, so run.sh cannot build them.
set -eu

. "$(dirname "$0")/clock.sh"
build=.build
if ! mkdir -p $build 2>/dev/null || [ ! -w $build ]; then # somebody else's clone
	build=${XDG_CACHE_HOME:-$HOME/.cache}/zeyrho/output
	mkdir -p "$build"
fi
absolute=$(CDPATH='' cd "$build" && pwd)
clock 'building the experiments:' go build -C exercises/real-systems -o "$absolute/break" .
if [ $# -gt 0 ]; then
	clock 'building harness:' go build -o "$build/harness" ./harness
fi
exec "$build/break" -build "$build" "$@"
