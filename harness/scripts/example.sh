#!/bin/sh
# usage: example.sh PACKAGE NAME
# Prints the output that a package's Go example must have, for the page of an exercise to quote.
set -eu

output=$(sed -n "/^func $2(/,/^}/p" "$1"/*_test.go | sed -n '/\/\/ Output:/,$p' | sed -n '2,$s|^[[:space:]]*// \{0,1\}||p')
if [ -z "$output" ]; then
	echo "$1 has no example $2 with an output" >&2
	exit 1
fi
printf '%s\n' "$output"
