#!/bin/sh
# usage: [RUNS=FOLDER] recordings.sh [NAME...]
# Records the runs of docs/runs again, such as 05-leader-dies, or puts them in the folder RUNS.
# Without a name it takes all simulated runs, which come out the same until the code changes. Real
# processes never do the same twice, so their runs are taken only by name.
# Afterwards, run make refresh, and read the prose around each block that has changed.
set -eu

here=$(dirname "$0")
. "$here/clock.sh"
. "$here/output.sh"
runs=${RUNS:-docs/runs}

# Each row stands for: harness run -scenario SCENARIO -steps STEPS -world WORLD -seed SEED
# FILE                          SCENARIO             STEPS        WORLD  SEED
table='
01-many-processes.jsonl         many-processes       01           real   1
02-client-paused.jsonl.gz       client-paused        02           real   2
02-concurrent-writes.jsonl.gz   contention           01           real   6
02-multi-key.jsonl.gz           multi-key            02           real   2
02-power-loss.jsonl.gz          power-loss           02           sim    2
03-client-paused.jsonl.gz       client-paused        02           real   4
03-kill-restart.jsonl           kill-restart         03           real   2
03-lost-reply-and-kill.jsonl    lost-reply-and-kill  03           real   2
03-multi-key.jsonl              multi-key            03           real   3
05-disk-gone.jsonl.gz           disk-gone            05           sim    17
05-follower-reads.jsonl.gz      follower-reads       05           real   1
05-late-joiner.jsonl.gz         late-joiner          05           sim    1
05-leader-dies.jsonl.gz         leader-dies          05           sim    6
07-multi-key.jsonl.gz           multi-key            07-election  sim    2
'

# row NAME: prints the row of a recording, or nothing.
row() {
	printf '%s' "$table" | NAME=$1 awk '{ name = $1; sub(/\..*/, "", name) } NF && name == ENVIRON["NAME"]'
}

# names [WORLD]: prints the names of the recordings.
names() {
	printf '%s' "$table" | awk -v world="${1-}" 'NF && (world == "" || $4 == world) { sub(/\..*/, ""); print }'
}

# record FILE SCENARIO STEPS WORLD SEED: replaces the file, if the run ends as the matrix expects.
record() {
	rm -rf "$scratch/run"
	if ! "$scratch/harness" run -scenario "$2" -steps "$3" -world "$4" -seed "$5" -keep "$scratch/run" >"$scratch/said" 2>&1; then
		cat "$scratch/said" >&2
		echo "The run did not end as expected, so $runs/$1 is unchanged." >&2
		exit 1
	fi

	history=$scratch/run/$2-$3-$4-$5.jsonl
	case $1 in
	*.gz) gzip -9n "$history"; history=$history.gz ;;
	esac
	mv "$history" "$runs/$1"
	echo "recorded $runs/$1"
}

simulated=$(names sim)
# shellcheck disable=SC2086 # one word for each name
[ $# -gt 0 ] || set -- $simulated
for name; do
	if [ -z "$(row "$name")" ]; then
		printf 'No recording is called "%s". These are:\n%s\n' "$name" "$(names)" >&2
		exit 2
	fi
done

mkdir -p "$runs"
scratch=$(mktemp -d "$build/recordings.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM
clock 'building the harness:' go build -o "$scratch/harness" ./harness

for name; do
	# shellcheck disable=SC2046 # one word for each column
	record $(row "$name")
done
