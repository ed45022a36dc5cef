#!/bin/sh
# usage: cross-compiling.sh
# Says so, with the remedy, if Go is set to build programs that this machine cannot run. Otherwise it is silent.
set -eu

# shellcheck disable=SC2046 # the list is meant to be split
set -- $(go env GOOS GOARCH GOHOSTOS GOHOSTARCH)
[ "${1-}/${2-}" != "${3-}/${4-}" ] || exit 0

# Some machines run another processor's programs too, so we try one.
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
echo 'package main; func main() {}' >"$dir/main.go"
go run "$dir/main.go" >/dev/null 2>&1 ||
	echo "GOOS and GOARCH make Go build for $1/$2, and this machine is $3/$4. Type: unset GOOS GOARCH; go env -u GOOS GOARCH"
