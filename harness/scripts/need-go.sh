#!/bin/sh
# usage: need-go.sh
# Fails, and says why in one line, unless there is a Go that can build this module. An old Go would
# complain only about go.mod, or about a package that it lacks.
set -eu

want=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' go.mod)

refuse() {
	echo "$1: the course needs Go 1.$want or later. make doctor says more." >&2
	exit 1
}

command -v go >/dev/null || refuse 'Go is not installed, or not in the PATH'

# From 1.21 on, Go first fetches the version that go.mod names, if it may.
version=$(go version) || refuse 'Go does not run here'
case $version in
*' go1.'*)
	got=${version#* go1.}
	got=${got%%[!0-9]*}
	[ "$got" -ge "$want" ] || refuse "Go 1.$got is too old"
	;;
esac

trouble=$(sh "$(dirname "$0")/cross-compiling.sh")
if [ -n "$trouble" ]; then
	echo "$trouble" >&2
	exit 1
fi
