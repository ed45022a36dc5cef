#!/bin/sh
# usage: diff.sh N
# Shows what step N adds to the previous step: its packages, and the changes to the recipe and the server.
# On a terminal, the diff is in colour.
set -eu

here=$(dirname "$0")
dir=$(sh "$here/step.sh" "${1-}")
number=${dir#steps/}
number=${number%%-*}

packages() { # lists a directory's packages, each with the first sentence of its comment
	go list -f '{{if not (eq .Name "main" "command")}}  {{.ImportPath}}{{"\t"}}{{.Doc}}{{end}}' "./$1/..." |
		sed -e '/^$/d' -e 's|zeyrho/steps/||' | awk -F '\t' '{ printf "%-28s %s\n", $1, $2 }'
}

compare() { # shows how a file of this step differs from the previous step's, if that has one
	previous=$old/$1
	[ -f "$previous" ] || previous=/dev/null
	# git diff exits with 1 when there is a difference, which is what we came for.
	git --no-pager diff --no-index --no-prefix --patience "$previous" "$dir/$1" || [ $? -eq 1 ]
}

before=$((${number#0} - 1))
if [ "$before" -eq 0 ]; then
	echo "Step $number is the first: there is nothing before it. Its packages:"
	echo
	packages "$dir"
	echo
	echo "Its recipe, which every later step is compared with, is $dir/store/open.go."
	exit 0
fi
old=$(sh "$here/step.sh" "$before")

echo "Step $number adds these packages:"
echo
packages "$dir"
echo
echo "and takes these from the steps before it:"
echo
go list -deps "./$dir" | sed -n 's|^zeyrho/steps/|  |p' | awk -v n="$number" 'substr($1, 1, 2) < n' | sort
echo
echo "The recipe, then and now:"
echo
compare store/open.go
for server in host/serve.go command/serve.go; do
	[ -f "$dir/$server" ] || continue
	printf '\n%s\n\n' "The server's routes and status, then and now:"
	compare $server
done
