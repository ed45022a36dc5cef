#!/bin/sh
# usage: [PARTS='lint house'] check.sh
# Runs what test.sh leaves to contributors: the linters, the race detector, and the tests of the judge, the
# documents, the archives, the exercises and the command line. .ci/run sorts these jobs into tiers.
# A check that passes says so in one line. A check that fails shows what it found, and the
# others still run.
set -eu

here=$(dirname "$0")
. "$here/gotest.sh"

usual='lint house harness judge readme race pages route exercises simulator download'
jobs=${PARTS:-$usual}
unset PARTS # our own tests type make too
export SLOW=1

# This package's tests run the judge, whose verdicts need a machine that is not busy. So they run alone.
judge=zeyrho/harness/judge

# The job race runs these slow tests, so the job judge skips them unless FULL is set.
left_to_race='^TestThePartsAndChallengesFail|^TestEveryChallengeCanBeMet|^TestAClassOfTwenty'
left_to_race="$left_to_race|^TestOurAnswerPassesEveryScript/(two-phase-commit|coordinator)"

lint() {
	formatted .
	check vet '' both go vet ./...
	check 'vet driver' '' sh -c 'go vet -tags early ./harness/matrix/cmd/driver && go vet -tags simulated ./harness/matrix/cmd/driver'
	check 'vet tester' '' go vet -tags nohttp ./harness/matrix/cmd/step
	check modules 'Run go mod tidy, here and in exercises/real-systems.' both cached env GOFLAGS=-mod=mod go mod tidy -diff
	check staticcheck '' both linter staticcheck ./...
	check revive '' both linter revive -config "$scripts/revive.toml" -set_exit_status ./...
	check board '' lint_board
	check shellcheck '' lint_scripts
}

lint_scripts() {
	# shellcheck disable=SC2046 # the list is meant to be split
	linter shellcheck --external-sources --source-path=SCRIPTDIR .ci/run $(find harness exercises solutions steps -name '*.sh')
}

# The puzzles' board compiles only together with stage 07, of which it leaves some functions unused.
lint_board() (
	go run ./harness/site/cmd/puzzles -sources "$TMPDIR/board" && cd "$TMPDIR/board" || exit
	GOOS=js GOARCH=wasm go vet . && go vet . &&
		linter staticcheck -checks inherit,-U1000 . &&
		linter revive -config "$scripts/revive.toml" -set_exit_status .
)

run_with_one_alone() { # FLAG, PACKAGES, THE ONE
	run "$1" "$(echo "$2" | grep -vx "$3")"
	run "$1" "$3"
}

judge() { # PACKAGES
	skip=
	if [ -z "${FULL-}" ]; then
		echo "left to the job race: $left_to_race"
		skip=-skip=$left_to_race
	fi
	run_with_one_alone "$skip" "$1" $judge
}

# FULL=1 includes these in the job judge. They are all slow, and -v shows progress.
mistakes() { run_in_full '-v -run=^TestTeeth' $judge; }

run_job() {
	packages=$(packages_of "$1")
	case $1 in
	lint) lint ;;
	house)
		run '' "$packages"
		check stale 'To see this list again: make stale' go run ./harness/site/cmd/listings -quotes
		check checksums 'Run make refresh, or only: go run ./harness/lab/cmd/checksums -w' go run ./harness/lab/cmd/checksums
		;;
	judge) judge "$packages" ;;
	readme) run -skip=^TestTheRoute './harness/selftest/readme -type' ;;
	route) run -run=^TestTheRoute './harness/selftest/readme -type' ;;
	race)
		find_race
		packages=$(tested .)
		run_with_one_alone "$race" "$(with_race "$packages")" $judge
		;;
	pages) run_with_one_alone '' "$packages" zeyrho/harness/site/cmd/listings ;; # its blocks run the judge too
	exercises)
		run '' "$packages"
		run '-C exercises/real-systems' .
		;;
	harness | simulator | download) run '' "$packages" ;;
	mistakes) mistakes ;;
	*)
		echo "There is no job '$1'. The jobs are: $usual mistakes" >&2
		exit 2
		;;
	esac
}

for job in $jobs; do
	run_job "$job"
done
finish
