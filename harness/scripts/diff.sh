#!/bin/sh
# usage: diff.sh N
# Shows the idea of step N twice: first the lines that the small store gains at that number, and then
# the core of our step. On a terminal, the small store's lines are in colour.
set -eu

here=$(dirname "$0")
dir=$(sh "$here/step.sh" "${1-}")
number=${dir#steps/}
number=${number%%-*}
before=0$((${number#0} - 1))
small=solutions/from-scratch

colour=never
if [ -t 1 ] && [ -z "${NO_COLOR-}" ]; then colour=always; fi

# warn gives a reader who has a store of their own the time to stop.
warn() {
	echo "The first is the answer to stage $number, and the second answers the step's exercises."
	echo 'If you mean to write either, do that first.'
	if [ -t 0 ] && [ -t 1 ] && [ -d "${MINE:-../mine}" ]; then
		printf 'Press Enter to see it, or ctrl-C to stop. '
		read -r _
	fi
	echo
}

# sources lists the stage's files that hold its idea: first the new ones, and then the others.
sources() {
	if [ "$number" = 01 ]; then # its other files only start it and speak HTTP
		echo store.go
		return
	fi
	others=
	for file in "$small/$number"/*.go; do
		name=${file##*/}
		case $name in *_test.go) continue ;; esac
		if [ -f "$small/$before/$name" ]; then others="$others $name"; else echo "$name"; fi
	done
	echo "$others"
}

# show FILE prints how a file of the stage differs from that of the stage before.
show() {
	old=$small/$before/$1 new=$small/$number/$1 state=changed
	[ -f "$old" ] || old=/dev/null state=new
	if cmp -s "$old" "$new"; then return; fi
	printf '\n%s\n' "── $new ($state)"
	lines=$(git --no-pager diff --no-index --no-ext-diff --no-textconv -O/dev/null -U3 --patience --color=$colour "$old" "$new") || true # 1 means that they differ
	[ -n "$lines" ] || { echo "git could not compare $old with $new." >&2; exit 1; }
	printf '%s\n' "$lines" | sed -n '/@@ /,$p'
}

# print_function FILE NAME prints where a function is, and then the function with its comment.
# A method's NAME is Type.Method.
print_function() {
	awk -v name="$2" '
		BEGIN {
			head = "^func " name "[[(]"
			if (split(name, part, ".") == 2) head = "^func [(][a-z]+ [*]?" part[1] "([[][^)]*)?[)] " part[2] "[[(]"
		}
		{ sub(/\r$/, "") }
		!found && $0 ~ head {
			found = 1
			printf "   %s:%d: %s\n\n%s", FILENAME, FNR, name, comment
		}
		found {
			print
			if (/^}/ || /^func .*}$/) exit
		}
		{ comment = /^\/\// ? comment $0 "\n" : "" }
		END { if (!found) print "   " FILENAME " has no " name " now. In an exercise, make leave brings ours back." }
	' "$1"
}

# core prints the step's functions. They are looked up by name, so the output follows the sources.
core() {
	while read -r lesson theirs file ours what; do
		case $lesson in "$number"*) ;; *) continue ;; esac
		case $file in
		../*) file=steps/${file#../} ;;
		*) file=$dir/$file ;;
		esac
		[ "$theirs" = - ] || what="$what ($theirs in the small store)"
		printf '\n%s\n' "── $what"
		print_function "$file" "$ours"
	done <"$here/counterparts.txt"
}

echo "This shows the idea of chapter $number in two stores:"
echo "  1. the small store, which the chapter quotes: $small/$number"
echo "  2. our step, which make step-${number#0} tests: $dir"
warn

if [ "$number" = 01 ]; then
	echo '══ 1. The small store: its whole map'
else
	echo "══ 1. The small store: what it gains at $number"
fi
for name in $(sources); do
	show "$name"
done

printf '\n%s\n' "══ 2. Step $number: its core"
core
printf '\n%s\n' "That was the core of step $number. The small store's lines are above it."
echo "docs/inside/${dir#steps/}.md explains each function, and why the two differ."
if [ "$number" != 01 ]; then
	echo "To see what has changed in store/open.go, which puts the step together:"
	printf '  git diff --no-index %s \\\n    %s\n' "$(sh "$here/step.sh" "$before")/store/open.go" "$dir/store/open.go"
fi
