# shellcheck shell=sh
# Other scripts source this file, to wait for Go.

# clock LABEL COMMAND...: runs a command that may take Go a while and shows how long it
# has been running. The clock appears only if standard error is a terminal.
clock() {
	label=$1
	shift
	if [ ! -t 2 ]; then
		"$@"
		return
	fi
	# It ends by itself should this shell die: ctrl-C does not reach it.
	(
		seconds=0
		while sleep 1 && kill -0 $$ 2>/dev/null; do
			seconds=$((seconds + 1))
			printf '\r%s %d s' "$label" $seconds >&2
		done
	) &
	ticking=$!
	status=0
	"$@" || status=$?
	kill $ticking
	wait $ticking 2>/dev/null || true
	printf '\r\033[K' >&2
	return $status
}

# with_less_gc COMMAND...: runs go build or go vet, which are quicker if they collect their garbage less often.
# It is not for go test or go run, whose programs would inherit the setting.
with_less_gc() { env GOGC="${GOGC:-400}" "$@"; }
