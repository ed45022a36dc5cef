# shellcheck shell=sh
# Read by gotest.sh and audit.sh, which have set $here.

. "${here:?}/clock.sh"

scripts=$(CDPATH='' cd "$here" && pwd) # holds in any directory
failed=0
failures=
found=
listen() { found=$("$@" 2>&1); }

# fail LINES records a failure. finish repeats the lines, which name it.
fail() {
	failed=1
	failures="$failures$1
"
}

check() { # NAME, ADVICE, COMMAND...: quiet unless it fails
	name=$1 advice=$2
	shift 2
	if clock "$name" listen "$@"; then
		printf '%-12s ok\n' "$name"
	else
		printf '%-12s FAILED\n%s\n' "$name" "$found"
		if [ -n "$advice" ]; then echo "$advice"; fi
		fail "$name"
	fi
}

# The first proxy is the local module cache, so only the first run needs the network.
cached() { GOPROXY="file://$(go env GOMODCACHE)/cache/download,$(go env GOPROXY)" "$@"; }

# linter runs one of the tools that harness/selftest/linters/go.mod names.
linter() { cached go tool -modfile "$scripts/../selftest/linters/go.mod" "$@"; }

# both runs a command in the main module, and then in the module of the experiments on real databases.
both() { "$@" && (cd exercises/real-systems && "$@"); }

# finish fails if any check has failed, and names the failures.
finish() {
	if [ $failed -ne 0 ]; then
		echo
		echo 'FAILED; the details are above:'
		printf %s "$failures" | sed 's/^/  /'
	fi
	return $failed
}

# formatted DIR checks the Go files below a directory.
formatted() { check gofmt 'These files are not formatted; fix them with gofmt -w FILE.' gofmt_agrees "$1"; }

gofmt_agrees() {
	list=$(find "$1" -name '.?*' -prune -o -name '*.go' -exec gofmt -l {} +) || return
	[ -z "$list" ] || { echo "$list"; return 1; }
}
