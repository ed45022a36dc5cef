#!/bin/sh
# usage: [MINE=FOLDER] [FROM=N | FROM=PART | FROM=CHALLENGE | FROM=raft] scratch.sh [go | python | javascript | java | rust]
# Checks that the reader's folder is outside the repository, and has harness/judge/cmd/scratch start her store there.
set -eu

. "$(dirname "$0")/mine.sh"
. "$(dirname "$0")/destination.sh"

check_destination "$mine" "$(pwd -P)" "Name another folder: make scratch${1:+ IN=$1} MINE=../another"
exec sh "$(dirname "$0")/run.sh" ./harness/judge/cmd/scratch "${1:-go}" "${FROM:-0}" "$mine" "$where"
