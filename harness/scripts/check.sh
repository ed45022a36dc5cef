#!/bin/sh
# usage: check.sh
# Runs what test.sh leaves to contributors: the linters, the race detector, and the tests of the
# documents, the archives, the exercises and the command line.
# A check that passes says so in one line. A check that fails shows what it found, and the
# others still run.
set -eu

here=$(dirname "$0")
. "$here/checklist.sh"
. "$here/gotest.sh"

exercise=$(git branch --show-current 2>/dev/null | sed -n 's|^exercise/||p')
if [ -n "$exercise" ]; then
	echo "You are in exercise $exercise: the tests that compare documents and bugs with the sources fail until you run make leave."
fi

formatted .
check vet '' both go vet ./...
check 'vet driver' '' sh -c 'go vet -tags early ./harness/driver && go vet -tags simulated ./harness/driver'
check modules 'Run go mod tidy, here and in exercises/real-systems.' both cached env GOFLAGS=-mod=mod go mod tidy -diff
check staticcheck '' both linter staticcheck ./...
check revive '' both linter revive -config "$scripts/revive.toml" -set_exit_status ./...

packages=$(tested .)
find_race
# These two run the judge. Its verdicts need a machine that is not busy, so each runs alone.
listings=zeyrho/harness/listings
judge=zeyrho/harness/internal/judge
run '' "$(without_race "$packages" | grep -E "$contributors" | grep -vx $listings)"
run '' $listings
run "$race" "$(with_race "$packages" | grep -vx $judge)"
run "$race" $judge

# The README's commands run the judge too. One of them is make test, which has its own place.
check README '' go test -vet off -count 1 -timeout $timeout ./harness/internal/readme -type -tested

# Go's cache of results would miss a change to the harness, which this test builds. Only -v shows
# that a test was skipped because its verdict is a ?.
listen go test -C exercises/real-systems -vet off -count 1 -v . || failed=1
echo "$found" | grep -Ev '^(=== RUN|--- PASS|PASS$)'

finish
