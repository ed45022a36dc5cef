#!/bin/sh
# usage: [MINE=FOLDER | RUN=COMMAND] launch.sh PART [PORT]
# Builds the judge and runs its verb run-PART. harness/judge/targets says what that means.
set -eu

here=$(dirname "$0")
. "$here/programs.sh"

build_judge "$@"
exec "$programs/judge" "run-$1" ${2:+"PORT=$2"}
