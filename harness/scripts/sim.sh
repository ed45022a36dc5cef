#!/bin/sh
# usage: [MINE=FOLDER] [SEED=N | SEEDS=N] [DISK=1] sim.sh N | CHALLENGE | members
# Runs the reader's store in the simulator, as stage N, with a challenge, or with changing members.
# SEED runs one seed again. DISK leaves out all faults but kills and power failures.
set -eu

here=$(dirname "$0")
. "$here/mine.sh"
. "$here/programs.sh"

hand_over_if_older "$@"

stage=${1-}
case $stage in
[4-8] | 0[4-8]) stage=${stage#0} kind=-stage ;;
members) kind=-part ;;
shards | two-phase-commit | coordinator)
	die "The simulator runs one group, and $stage needs several." \
		"  To test it with real processes:    make judge-$stage$where" \
		"  To simulate your store as a group: make sim-8$where"
	;;
[a-z][a-z]*) kind=-challenge ;; # the simulator refuses a name that it does not know
*) die "The commands are make sim-4 to make sim-8. Before stage 04, there is no disk and no network to simulate." \
	'make help-all also lists the challenges.' ;;
esac

case ${SEED-}${SEEDS-} in
*[!0-9]*) die "SEED and SEEDS are whole numbers, as in make sim-$stage SEED=17." ;;
esac

case ${DISK-} in
'' | 1) ;;
*) die 'DISK=1 leaves out all faults but kills and power failures. To have all faults, leave DISK out.' ;;
esac

set -- "$mine"/*.go
if [ -n "${RUN-}" ] || [ ! -e "$1" ]; then
	die "The simulator runs only stores in Go, and finds them by their folder: $mine." \
		"  To start one:          make scratch$where" \
		"  If it is elsewhere:    make sim-$stage MINE=../another" \
		"  In another language:   skip the simulator, and type make judge-$stage$where"
fi

build_program 'The simulator' harness/judge/cmd/wasmsim simulate
exec "$programs/simulate" "$kind" "$stage" -out "$build/sim" ${SEED:+-seed "$SEED"} ${SEEDS:+-seeds "$SEEDS"} ${DISK:+-disk} "$mine"
