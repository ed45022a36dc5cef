#!/bin/sh
# usage: coverage.sh [FLAGS OF matrix]
# Runs the matrix for steps 05 to 08 and prints how much of each protocol package it reached.
# A process that is killed reports nothing, so the figures are lower bounds.
# The statements that were never reached are left in .build/coverage/missed.txt.
set -eu

out=$PWD/.build/coverage
rm -rf "$out"
mkdir -p "$out/counters"
go build -o "$out/harness" ./harness

# A program writes its counters only if its own package is among those that are counted.
status=0
GOFLAGS="${GOFLAGS-} -cover -coverpkg=zeyrho/steps/...,zeyrho/harness/matrix/cmd/driver" GOCOVERDIR=$out/counters \
	"$out/harness" matrix -steps 5-8 "$@" || status=$?
go tool covdata textfmt -i "$out/counters" -o "$out/profile.txt"

# The protocol is step 03's client and every package of steps 05 to 08 but their programs.
grep -E '^zeyrho/steps/(03-server/client|0[5-8][^/]*/[^/]*)/' "$out/profile.txt" | grep -Ev '/(command|host|route|seen|pipeline)/|/describe\.go' | sort >"$out/protocol.txt"
[ -s "$out/protocol.txt" ] || { echo "No statement of the protocol was found in $out/profile.txt." >&2; exit 1; }
awk '$3 == 0 { print $1 }' "$out/protocol.txt" >"$out/missed.txt"
echo
awk '
	function show(name, part, whole) { printf "%-32s %5.1f %%  %4d of %4d\n", name, 100 * part / whole, part, whole }
	{
		split($1, path, "/")
		name = path[3] "/" path[4]
		if (!(name in all)) names[++count] = name
		all[name] += $2
		total += $2
		if ($3 > 0) {
			reached[name] += $2
			totalReached += $2
		}
	}
	END {
		for (i = 1; i <= count; i++) if (all[names[i]] > 0) show(names[i], reached[names[i]], all[names[i]])
		show("all statements", totalReached, total)
	}
' "$out/protocol.txt"
exit $status
