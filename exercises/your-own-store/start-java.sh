#!/bin/sh
# Starts the store. The judge does that very often, so this compiles only if a source has changed.
# The class Store has the method main. Libraries are .jar files in the folder lib.
set -e
CDPATH='' cd "$(dirname "$0")"

sources=$(find -L . -name '.?*' -prune -o \
	\( -name '*.java' -o -name '*.jar' -o -name '*.sh' \) -exec cksum {} + | sort)
[ -n "$sources" ] # if find has failed, an old build must not pass for the current one
sum=$(echo "$sources" | cksum)
built=.build/classes/${sum%% *}

if [ ! -d "$built" ]; then
	mkdir -p "$built-$$" # a folder of its own, since several stores may start at once
	javac -encoding UTF-8 -cp 'lib/*' -sourcepath . -d "$built-$$" ./*.java
	mv "$built-$$" "$built"
fi
exec java -cp "$built:lib/*" Store
