#!/bin/sh
# usage: torn-multi.sh [redis|valkey]
# Shows the torn MULTI without harness or adapter: after a torn transaction in the log, an
# acknowledged write is lost at the second restart. It needs Redis 7 or later, or Valkey.
set -eu

name=${1:-redis}
if ! command -v -- "$name-server" >/dev/null || ! command -v -- "$name-cli" >/dev/null; then
	echo "usage: torn-multi.sh [redis|valkey]" >&2
	echo "It needs the server and its client. Debian, Ubuntu: sudo apt-get install redis-server. macOS: brew install redis." >&2
	exit 2
fi

dir=$(mktemp -d)
cd "$dir"
server=
trap '[ -z "$server" ] || crash; rm -r "$dir"' EXIT
trap 'exit 130' INT TERM

ask() { "$name-cli" -s socket "$@"; }

start() {
	"$name-server" --port 0 --unixsocket socket --appendonly yes --appendfsync always >>log &
	server=$!
	until ask dbsize 2>/dev/null | grep -q '^[0-9]'; do
		kill -0 "$server" 2>/dev/null || { cat log >&2; exit 2; }
		sleep 0.1
	done
}

crash() {
	kill -9 "$server" 2>/dev/null || true
	wait "$server" 2>/dev/null || true
	server=
}

"$name-server" --version
start
printf 'multi\nset a 1\nset b 1\nexec\n' | ask >/dev/null
crash

# As if the power had failed in the middle of "set b 1".
log=appendonlydir/appendonly.aof.1.incr.aof
head -c $(($(wc -c <$log) - 20)) $log >torn
mv torn $log

start
answer=$(ask set c 1)
echo "After the first restart, set c 1: $answer"
crash

start
c=$(ask get c)
if [ "$c" = 1 ]; then
	echo 'After the second restart, c is still 1. This server keeps the write.'
else
	echo 'After the second restart, c is gone. This server has the bug.'
fi
