#!/bin/sh
# Says whether this machine has what the project needs, and what to do about
# what is missing. It must run where nothing is installed, hence plain sh.
# The exit status is 0 if everything needed is there.
set -eu
cd "$(dirname "$0")/../.."
. harness/scripts/clock.sh

missing=0
exercises=no # whether they can be begun here

good() { printf '  ok       %-12s %s\n' "$1" "$2"; }
bad() { # needed, and not there
	printf '  MISSING  %-12s %s\n' "$1" "$2"
	missing=1
}
could() { printf '  optional %-12s %s\n' "$1" "$2"; }
note() { printf '  %-21s %s\n' '' "$1"; }
have() { command -v "$1" >/dev/null 2>&1; }

# at_least A B: whether version A is B or later, by its first two numbers.
at_least() {
	awk -v a="$1" -v b="$2" 'BEGIN {
		split(a, x, "."); split(b, y, ".")
		exit !(x[1] + 0 > y[1] + 0 || (x[1] + 0 == y[1] + 0 && x[2] + 0 >= y[2] + 0))
	}'
}

system() {
	case $(uname -s) in
	Linux)
		if grep -qi microsoft /proc/version 2>/dev/null; then
			good system 'Linux in WSL: untested, but it should work'
			case $PWD in /mnt/*)
				note 'This folder is on a Windows disk, where files cannot be memory-mapped'
				note 'and locked as step 02 needs. Clone into your Linux home instead.'
				missing=1
				;;
			esac
		else
			good system Linux
		fi
		;;
	Darwin) good system 'macOS: untested, but it should work' ;;
	MINGW* | MSYS* | CYGWIN*)
		bad system 'Windows'
		note 'Use WSL2: run "wsl --install" in PowerShell, then clone inside it.'
		;;
	*)
		could system "$(uname -s): untested (we test only on Linux), but it may work"
		;;
	esac
}

# pins_older GOTOOLCHAIN WANT: whether that setting names one version, and it is older than WANT.
pins_older() {
	case $1 in
	*+*) return 1 ;;
	go1.*) ! at_least "${1#go}" "$2" ;;
	*) return 1 ;;
	esac
}

golang() {
	want=$(awk '$1 == "go" { print $2 }' go.mod)
	if ! have go; then
		bad go "needed: version $want or later"
		note 'Get it from https://go.dev/dl/ and open a new terminal.'
		return
	fi
	got=$(cd / && GOTOOLCHAIN=local go version | awk '{ sub(/^go/, "", $3); print $3 }')
	goroot=$(cd / && GOTOOLCHAIN=local go env GOROOT 2>/dev/null) || goroot=${GOROOT-}
	default_goroot=$(cd / && GOTOOLCHAIN=local GOENV=off GOROOT='' go env GOROOT 2>/dev/null) || default_goroot=$goroot
	toolchain=$(cd / && go env GOTOOLCHAIN 2>/dev/null) || toolchain=
	if [ "$goroot" != "$default_goroot" ] && [ "$(head -n 1 "$goroot/VERSION" 2>/dev/null)" != "go$got" ]; then
		bad go "GOROOT=$goroot is not the Go that is in the PATH"
		note 'Type: unset GOROOT; go env -u GOROOT. Remove it from your shell profile too.'
		return
	elif [ -z "$got" ]; then
		bad go 'is in the PATH, but "go version" fails'
		return
	elif pins_older "$toolchain" "$want"; then
		bad go "GOTOOLCHAIN=$toolchain selects a Go that is too old: go.mod requires $want"
		note 'Type: unset GOTOOLCHAIN; go env -u GOTOOLCHAIN'
		return
	elif at_least "$got" "$want"; then
		good go "$got (go.mod requires $want)"
	elif at_least "$got" 1.21; then
		case $toolchain in local | path | *+path)
			bad go "$got, but go.mod requires $want, and GOTOOLCHAIN forbids downloading it"
			note 'Get a current one from https://go.dev/dl/, or type: unset GOTOOLCHAIN; go env -w GOTOOLCHAIN=auto'
			return
			;;
		esac
		good go "$got; it will download $want on first use"
	else
		bad go "$got is too old: go.mod requires $want"
		note 'Get a current one from https://go.dev/dl/.'
		return
	fi
	trouble=$(sh harness/scripts/cross-compiling.sh)
	if [ -n "$trouble" ]; then
		bad build "$trouble"
		return
	fi
	if [ "$(sh harness/scripts/c-compiler.sh)" = broken ]; then
		export CGO_ENABLED=0
		could C "$(go env CC) cannot compile. Debian, Ubuntu: sudo apt-get install libc6-dev"
		note 'make works without it. Before you type go commands yourself: export CGO_ENABLED=0'
	fi
	if builds 'building step 01' ./steps/01-map; then
		good build 'step 01 builds, along with its dependencies'
	else
		bad build 'step 01 does not build. Go says:'
		head -n 6 "$said" | sed 's/^/      /'
		settings
	fi
	work=$(GOWORK='' go env GOWORK)
	if [ -n "$work" ] && [ "$work" != off ]; then
		could go.work "$work belongs to another project"
		note 'make ignores it. Before you type go commands yourself: export GOWORK=off'
	fi
}

said=$(mktemp)
trap 'rm -f "$said"' EXIT

# builds reports whether something builds and leaves Go's output in $said. The first time,
# it may take a minute and download something.
builds() { # WHAT, FLAGS AND PACKAGE...
	what=$1
	shift
	# shellcheck disable=SC2016 # the inner shell expands them
	clock "  $what, which may take a minute the first time:" sh -c 'out=$1; shift; go build -buildvcs=false -o /dev/null "$@" >"$out" 2>&1' sh "$said" "$@"
}

# settings names the Go settings that would stop any project like this from building.
settings() {
	if [ "$(go env GO111MODULE)" = off ]; then
		note 'GO111MODULE=off disables Go modules. Type: unset GO111MODULE; go env -u GO111MODULE'
	fi
	case $(go env GOFLAGS) in *-mod=*)
		note "GOFLAGS=$(go env GOFLAGS) is for another project. Type: unset GOFLAGS; go env -u GOFLAGS"
		;;
	esac
	if grep -qE 'dial tcp|lookup|timeout|proxy|GOPROXY' "$said"; then
		note 'Go must download the dependencies once. Check your network, and that you can reach the proxy in "go env GOPROXY".'
	fi
}

tools() {
	for tool in git make; do
		got=$($tool --version 2>/dev/null | head -n 1)
		if ! have $tool; then
			bad $tool 'needed'
			note 'Debian, Ubuntu: sudo apt-get install git make. macOS: xcode-select --install.'
		elif [ $tool = git ] && ! at_least "${got#git version }" 2.28; then
			bad git "$got is too old: the course needs 2.28 or later"
			note 'Get a current one from https://git-scm.com/downloads.'
		else
			good $tool "$got"
		fi
	done
	if have curl; then
		good curl 'to talk to steps 03 and 04 by hand'
	else
		could curl 'would let you talk to steps 03 and 04 by hand'
	fi
}

# compiler says whether a language's starter compiles here. Few readers need one, so a missing one gets no line.
compiler() { # LANGUAGE, OLDEST VERSION, COMMAND THAT PRINTS THE VERSION...
	language=$1 want=$2
	shift 2
	printed=$("$@" 2>&1) || return 0
	got=$(echo "$printed" | awk -v name="$1" '$1 == name { print $2 }')
	if at_least "$got" "$want"; then
		good "$1" "$got, for a store in $language"
	else
		could "$1" "$got is too old for a store in $language, which needs $want or later"
	fi
}

# repository says whether exercises can make their branches here. In a worktree, .git is a file.
repository() {
	if [ ! -e .git ]; then
		could .git 'not in this folder: exercises and hunts need it, to keep your work on branches'
		note 'git restore cannot undo your edits either, so copy a file before you change it.'
		note 'Use git clone instead of a download. If you are offline, make exercise-1.1 explains what to do.'
	elif git rev-parse --verify HEAD >/dev/null 2>&1; then
		good .git 'exercises and hunts keep your work on its branches'
		exercises=yes
	else
		could .git 'exists, but git finds no commit in it: exercises and hunts need one'
		note 'make exercise-1.1 explains what to do.'
	fi
}

race() {
	if ! have go; then return; fi
	if [ $missing -ne 0 ]; then return; fi # the reason has been shown already
	if builds 'looking for the race detector' -race ./steps/01-map; then
		good race 'the race detector works (there is a C compiler)'
	else
		could race 'no race detector: the tests run without it'
		note 'It needs a C compiler. Debian, Ubuntu: sudo apt-get install gcc libc6-dev.'
		note 'macOS: xcode-select --install.'
	fi
}

# without_power says what goes untested where the judge cannot cut the power, and how to get it.
without_power() {
	note 'The judge cannot test whether your store, as a real process, survives a power failure.'
	note 'For a store in Go, make judge-N tests power failures in the simulator instead.'
	note 'In another language, or with judge-raft, a store with a missing fsync may pass.'
	note 'To test power failures, use Linux or the development container: see docs/from-scratch/index.md.'
}

# syncs says how the judge finds a missing fsync here.
syncs() {
	if [ $missing -ne 0 ]; then return; fi # nothing can be built
	# shellcheck disable=SC2016 # the inner shell expands it
	clock '  building the harness, which may take a minute the first time:' sh -c 'go run -buildvcs=false ./harness try -sight >"$1" 2>&1' sh "$said" || true
	case $(tail -n 1 "$said") in
	power) good fsync 'power: the judge simulates power failures to detect a missing fsync' ;;
	cache)
		could fsync 'cache: the judge can inspect the page cache, but cannot simulate a power failure'
		note 'It detects a write that is never synced, but misses subtler mistakes.'
		without_power
		;;
	blind)
		could fsync 'blind: the judge can neither detect a missing fsync nor simulate a power failure here'
		without_power
		;;
	*)
		bad harness 'does not run. Go says:'
		head -n 6 "$said" | sed 's/^/      /'
		settings
		;;
	esac
}

site() {
	dir=$(mktemp -d)
	mkdir "$dir/docs"
	echo '# x' >"$dir/docs/index.md"
	printf 'site_name: x\ntheme: material\n' >"$dir/mkdocs.yml"
	if ! have mkdocs; then
		could mkdocs 'needed by make docs and make serve only'
		note 'Debian, Ubuntu: sudo apt-get install mkdocs mkdocs-material'
		note 'Elsewhere:      python3 -m pip install -r harness/scripts/requirements.txt'
	elif (cd "$dir" && mkdocs build --quiet) >/dev/null 2>&1; then
		good mkdocs 'with its theme: make docs works'
	else
		could mkdocs 'is installed, but its theme mkdocs-material is not'
		note 'Debian, Ubuntu: sudo apt-get install mkdocs-material'
		note 'Elsewhere:      python3 -m pip install -r harness/scripts/requirements.txt'
	fi
	rm -rf "$dir"
}

# port says whether a step's usual port is free. The harness itself takes any free port.
port() { # NUMBER, STEP
	if have curl; then
		status=0
		curl --silent --noproxy '*' --max-time 2 --output /dev/null "http://127.0.0.1:$1/" || status=$?
	elif have nc; then
		status=7
		if nc -z 127.0.0.1 "$1" >/dev/null 2>&1; then status=0; fi
	else
		return
	fi
	if [ "$status" -eq 7 ]; then # connection refused: nobody listens
		good port "$1 on 127.0.0.1 is free for step $2"
	else
		could port "$1 on 127.0.0.1 is in use by another program"
		note "Step $2 can use another port: go run ./steps/$2-* -listen 127.0.0.1:0"
	fi
}

# calls says whether a program's system calls can be watched.
calls() {
	if [ "$(uname -s)" != Linux ]; then return; fi
	if have strace && strace -o /dev/null true >/dev/null 2>&1; then
		good strace "to trace step 04's fsync calls, by hand and in three tests"
	else
		could strace 'would let you trace the fsync calls of step 04; three tests are skipped without it'
		note 'Debian, Ubuntu: sudo apt-get install strace.'
	fi
}

echo 'This machine:'
echo
system
golang
tools
compiler Java 11 javac -version
compiler Rust 1.58 rustc --version
repository
race
syncs
site
port 7003 03
port 7004 04
port 7005 05
port 7006 06
port 7007 07
calls
echo
if [ $missing -ne 0 ]; then
	echo 'Something you need is missing: see above.'
	exit 1
fi
if [ $exercises = yes ]; then
	echo 'Everything you need is installed.'
else
	echo 'You can run and test the steps. Exercises, hunts and git restore need a git clone: see .git above.'
fi
