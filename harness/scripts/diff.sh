#!/bin/sh
# usage: diff.sh N
# Shows the idea of step N: first the lines that the small store gains at that number, and then where
# our step does the same. On a terminal, the lines are in colour.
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
	echo "Building your own store? What follows is the answer to stage $number: build it first."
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
	git --no-pager diff --no-index --no-ext-diff --patience --color=$colour "$old" "$new" | sed -n '/@@ /,$p'
}

# counterparts says where our step has each idea. A line is looked up by name, so it follows the sources.
counterparts() {
	grep "^$number" "$here/counterparts.txt" | while read -r _ theirs file ours what; do
		line=$(grep -Esn "^func (\([^)]*\) )?$ours\(" "$dir/$file" | cut -d : -f 1)
		printf '\n  %s (%s above)\n      %s: %s\n' "$what" "$theirs" "$dir/$file${line:+:$line}" "$ours"
	done
}

warn
if [ "$number" = 01 ]; then
	echo 'Nothing comes before step 01, so here is the whole map of the small store.'
else
	echo "The small store has each idea in its simplest form. This is what it gains at $number."
fi
for name in $(sources); do
	show "$name"
done

printf '\n%s\n' "Where step $number does the same:"
counterparts
printf '\n%s\n' "$dir/README.md has a reading order for the rest."
if [ "$number" != 01 ]; then
	echo "To see how the step's recipe has changed:"
	printf '  git diff --no-index %s \\\n    %s\n' "$(sh "$here/step.sh" "$before")/store/open.go" "$dir/store/open.go"
fi
