#!/bin/sh
# usage: [MINE=FOLDER] [FROM=N | FROM=PART | FROM=CHALLENGE | FROM=raft] scratch.sh [go | python | javascript | java | rust]
# Starts the reader's own store in a folder outside the repository: the given files, and a program that refuses
# everything or, with FROM, our stage N, our answer to a part or a challenge, or everything around a Raft.
# The last two exist only in Go, and the stages and parts only in Go and Python. It never overwrites a file.
set -eu

. "$(dirname "$0")/mine.sh"
. "$(dirname "$0")/destination.sh"

from=${FROM:-0}
answers=solutions/challenges # make handout leaves it out

# Apart from sources in its own language or in Go, the file $clash shows that a folder is taken.
case ${1:-go} in
go | Go) language=go extension=go clash=start.py in='' ;;
python | Python) language=python extension=py clash=start.sh in=' IN=python' ;;
javascript | JavaScript) language=javascript extension=js clash=start.sh in=' IN=javascript' ;;
java | Java) language=java extension=java clash=start.sh in=' IN=java' ;;
rust | Rust) language=rust extension=rs clash=start.sh in=' IN=rust' ;;
*) die "There is no starter in '$1'. IN takes go, python, javascript, java or rust; leave it out for Go." \
	'For any other language, see docs/from-scratch/index.md.' ;;
esac

case $language/$from in
go/* | python/* | */0 | */00) ;;
*) die "FROM=$from does not exist in $1. Type IN=go or IN=python, or begin before stage 01: make scratch$in$where" ;;
esac

need_go() { # the FROM to offer in its place
	[ "$language" = go ] || die "FROM=$from exists only in Go." "For a store in Python to build on: make scratch$in FROM=$1$where"
}

need_answers() { # the FROM that the challenge builds on
	need_go "$1"
	[ -d "$answers" ] || die "This copy of the course was made for a class, and lacks our answers to the challenges." \
		"docs/challenges/$from.md has hints. For a store to build on: make scratch FROM=$1$where"
}

case $from in
[0-8] | 0[0-8]) from=${from#"${from%?}"} ;;
members | shards) ;;
raft) need_go 4 ;;
pre-vote | reads | group-commit) need_answers 8 ;;
two-phase-commit | coordinator) need_answers shards ;;
*) die "There is no stage '$from'. FROM=1 to FROM=8, FROM=members and FROM=shards begin with ours, and FROM=raft with all but a Raft; without FROM, you begin before stage 01." \
	"FROM also takes a challenge: pre-vote, reads, group-commit, two-phase-commit or coordinator." ;;
esac

check_destination "$mine" "$(pwd -P)" "Name another folder: make scratch$in MINE=../another"
for file in "$mine"/*.go "$mine/go.mod" "$mine"/*."$extension" "$mine/$clash"; do
	if [ -e "$file" ] || [ -L "$file" ]; then
		die "There is already a program in $mine, and it is left as it is." \
			"Move that folder away, or name another: make scratch$in${FROM:+ FROM=$from} MINE=../another"
	fi
done
refuse_if_taken() { # NAME
	if [ -e "$mine/$1" ] || [ -L "$mine/$1" ]; then
		die "There is already a $mine/$1, and it is left as it is." \
			"Move it away, or name another folder: make scratch$in${FROM:+ FROM=$from} MINE=../another"
	fi
}
[ "$from" != raft ] || refuse_if_taken course
[ "$language" != rust ] || refuse_if_taken Cargo.toml

if ! mkdir -p "$mine" || [ ! -w "$mine" ]; then
	die "You may not write to $mine. Name another folder: make scratch$in MINE=~/mine"
fi

write_go() {
	case $from in
	0)
		cp solutions/from-scratch/01/http.go "$mine"
		cat >"$mine/main.go" <<'GO'
package main

func main() {
	serve(func(Command) Result { return Result{Status: BadRequest} })
}
GO
		;;
	raft)
		cp -R exercises/your-own-raft/*.go exercises/your-own-raft/course "$mine"
		chmod -R u+w "$mine/course"
		rm -f "$mine"/*_test.go # they need the clone
		;;
	members | shards) cp solutions/from-scratch/"$from"/*.go "$mine" ;;
	[1-8]) cp solutions/from-scratch/0"$from"/*.go "$mine" ;;
	*) sh "$(dirname "$0")/run.sh" ./harness/judge/mistakes/cmd/sources "$mine" "$from" ;;
	esac
	chmod u+w "$mine"/*.go # the clone may be read-only
	version=$(grep '^go ' go.mod)
	printf 'module store\n\n%s\n' "$version" >"$mine/go.mod"
}

# A test compares the result with harness/judge/course/pythonstage, from which the download takes its files.
write_python() {
	finished=solutions/from-scratch/python
	case $from in
	0) folder=exercises/your-own-store/python ;;
	[1-7]) folder=solutions/from-scratch/0$from/python ;;
	8) folder=$finished ;;
	*) folder=solutions/from-scratch/$from/python ;;
	esac
	cp "$folder"/*.py "$mine"
	for given in main.py server.py start.sh; do
		[ -e "$mine/$given" ] || cp "$finished/$given" "$mine"
	done
	chmod u+w "$mine"/*.py "$mine/start.sh" # the clone may be read-only
}

copy_starter() { # FILE, and its new name if it gets one
	cat "exercises/your-own-store/$1" >"$mine/${2:-$1}" # cp would keep the mode of a read-only clone
}

case $language in
go)
	write_go
	starter='go.mod, http.go and a main.go'
	;;
python)
	write_python
	starter='server.py, main.py, start.sh and a start.py'
	;;
javascript)
	copy_starter store.js
	printf '%s\n' "# Starts the store. The judge runs this in the store's folder." 'exec node store.js' >"$mine/start.sh"
	starter='start.sh and a store.js'
	;;
java)
	copy_starter Store.java
	copy_starter start-java.sh start.sh
	starter='start.sh and a Store.java'
	;;
rust)
	copy_starter store.rs
	copy_starter Cargo.toml
	copy_starter start-rust.sh start.sh
	starter='Cargo.toml, start.sh and a store.rs'
	;;
esac

case $from in
0) echo "Your store begins in $mine, with $starter that refuses every request." ;;
raft) echo "Your store begins in $mine, with everything but a Raft. Connect yours in $mine/connect.go." ;;
members) echo "Your store begins in $mine, as a copy of our store with members." ;;
shards) echo "Your store begins in $mine, as a copy of our store with shards, and with the two pieces of docs/from-scratch/operator-slips.md." ;;
[1-8]) echo "Your store begins in $mine, as a copy of our stage 0$from." ;;
*) echo "Your store begins in $mine, as a copy of our answer to the challenge $from." ;;
esac
case $from in
raft) echo "Read docs/your-own-raft.md. To have it judged: make judge-raft$where" ;;
[0-7]) echo "Read $(page $((from + 1))). To have it judged: make judge-$((from + 1))$where" ;;
8) echo "That is the last stage. To have it judged: make judge-8$where" ;;
*) echo "To have it judged: make judge-$from$where" ;;
esac
