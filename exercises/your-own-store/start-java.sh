#!/bin/sh
# Starts the store. The judge does that very often, so this compiles only if a source, Java or a setting has changed.
# The class Store has the method main. Libraries are .jar files in the folder lib.
set -e
CDPATH='' cd "$(dirname "$0")"

java=$(javac -J-fullversion 2>&1) || true # unlike -version, it doesn't wait for a virtual machine
case $java in *' version "1.'* | *' version "9'* | *' version "10'[.+]*)
	echo "This store needs Java 11 or later, and you have $java." >&2
	exit 1
	;;
esac
settings=$(env | grep -E '^[A-Z_]*JAVA[A-Z_]*=' | sort) # such as JDK_JAVAC_OPTIONS

classes() { # prints the folder for the classes of the sources as they are now
	sources=$(find -L . -name '.?*' -prune -o \
		\( -name '*.java' -o -name '*.jar' -o -name '*.sh' \) -exec cksum {} + | sort)
	[ -n "$sources" ] || return # if find has failed, an old build must not pass for the current one
	sum=$(printf '%s\n' "$sources" "$java" "$settings" | cksum)
	echo ".build/classes/${sum%% *}"
}

built=$(classes)
while [ ! -d "$built" ]; do
	mkdir -p "$built-$$" # a folder of its own, since several stores may start at once
	javac -encoding UTF-8 -cp 'lib/*' -sourcepath . -d "$built-$$" ./*.java
	now=$(classes) # you may have saved a file in the meantime
	if [ "$now" = "$built" ]; then mv "$built-$$" "$built"; else rm -r "$built-$$"; fi
	built=$now
done
exec java -cp "$built:lib/*" Store
