# shellcheck shell=sh
# Alice's commands in lab 03. Unlike the step's own client, they never retry, and you choose each number.
# To load them into bash or zsh: . steps/03-server/alice.sh

server=http://127.0.0.1:7003

# hello opens a session. The server answers {"session":"NAME"}.
hello() {
	session=$(curl -s -X POST "$server/sessions" | cut -d '"' -f 4)
	if [ -n "$session" ]; then
		echo 'Alice has a new session'
	else
		echo 'Nobody answers. Is make run-3 running?'
	fi
}

# book N sends "put seat Alice if absent" as request N of that session.
book() { request "$1" -X PUT -d Alice -H 'If-None-Match: *'; }

# cancel N sends "delete seat".
cancel() { request "$1" -X DELETE; }

# request N OPTION... sends request N with curl, and puts the answer's HTTP status into words.
request() {
	if [ -z "$session" ] || [ -z "$1" ]; then
		echo 'Say hello first, and give each request a number, as in: book 1'
		return
	fi
	number=$1
	shift
	answer=$(curl -s -w '%{http_code}' -H "Idempotency-Key: $session/$number" "$@" "$server/kv/seat")
	case $answer in
	*204) echo 'Alice hears ok' ;;
	*404) echo 'Alice hears not found' ;;
	*412) echo 'Alice hears conflict' ;;
	000) echo 'Nobody answers. Is make run-3 running?' ;;
	*) printf 'Alice hears: %s\n' "$(printf '%s\n' "$answer" | sed -n 's/.*"detail":"\(.*\)".*/\1/p')" ;;
	esac
}
