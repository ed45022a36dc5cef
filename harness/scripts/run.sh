#!/bin/sh
# usage: run.sh [-n] PACKAGE [ARGUMENTS]
# Builds a program and runs it. "go run" does the same, but it is silent while it builds,
# and its exit status is always 0 or 1. With -n, the program is only built.
set -eu

. "$(dirname "$0")/build-failure.sh"
. "$(dirname "$0")/clock.sh"
. "$(dirname "$0")/output.sh"
only_build=false
if [ "$1" = -n ]; then
	only_build=true
	shift
fi
program=$build/$(basename "$1")
# Linking is faster without debug information. Only the steps' programs need it, for a reader's debugger.
case $1 in
./steps/*) strip= ;;
*) strip='-s -w' ;;
esac
if ! clock "building ${1#./}:" with_less_gc go build -ldflags="$strip" -o "$program" "$1"; then
	{
		echo
		explain_build_failure
		echo "FAIL: cannot build ${1#./}"
	} >&2
	exit 1
fi
if $only_build; then exit; fi
shift
terminal=$(stty -g 2>/dev/null) || exec "$program" "$@"

# We are on a terminal, where somebody may kill -9 a shell. Then only we can restore the
# terminal.
trap : INT
status=0
"$program" "$@" || status=$?
# Some stty refuse the state that they have printed. If nothing has changed it, nothing is lost.
if [ "$(stty -g 2>/dev/null)" != "$terminal" ]; then
	stty "$terminal" 2>/dev/null || stty sane 2>/dev/null || true
fi
exit $status
