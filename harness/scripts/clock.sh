# shellcheck shell=sh
# Other scripts source this file, to wait for Go.

# clock LABEL COMMAND...: runs a command that may take Go a while and shows how long it
# has been running. If standard error is not a terminal, it is silent, unless the script has set
# $narrate_after to the seconds before the first line; each further line takes as long again.
clock() {
	label=$1
	shift
	if [ ! -t 2 ] && [ -z "${narrate_after-}" ]; then
		"$@"
		return
	fi
	# It ends by itself should this shell die: ctrl-C does not reach it.
	(
		seconds=0
		while sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
			seconds=$((seconds + 1))
			if [ -t 2 ]; then
				printf '\r\033[K%s %d s' "$label" $seconds >&2
			elif [ $seconds -eq "$narrate_after" ]; then
				echo "… $label $seconds s" >&2
				narrate_after=$((2 * seconds))
			fi
		done
	) &
	ticking=$!
	status=0
	"$@" || status=$?
	# A new subshell loses a TERM that arrives before it has reset this shell's traps.
	{ kill -KILL $ticking && wait $ticking; } 2>/dev/null || true
	[ ! -t 2 ] || printf '\r\033[K' >&2
	return $status
}

# with_less_gc COMMAND...: runs go build or go vet, which are quicker if they collect garbage only when they grow large.
# It is not for go test or go run, whose programs would inherit the setting.
with_less_gc() { env GOGC="${GOGC:-off}" GOMEMLIMIT="${GOMEMLIMIT:-768MiB}" "$@"; }
