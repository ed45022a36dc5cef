#!/bin/sh
# Starts the store. The judge does that very often, so this compiles only if a source has changed.
set -e
CDPATH='' cd "$(dirname "$0")"
built=.build/cargo

sources=$(find -L . \( -name '.?*' -o -name target \) -prune -o \
	\( -name '*.rs' -o -name 'Cargo.*' -o -name '*.sh' \) -exec cksum {} + | sort)
[ -n "$sources" ] # if find has failed, an old build must not pass for the current one
sum=$(echo "$sources" | cksum)

# Cargo lists every file that the last build has read: also included files, and your crates in other folders.
inputs() { sed "s/^[^:]*://; s/['\"]/\\\\&/g" "$built/release/store.d" | xargs cksum | cksum; } 2>/dev/null

if [ "$sum $(inputs)" != "$(cat "$built/sum" 2>/dev/null)" ]; then
	rm -f "$built/sum"
	# Cargo compares dates, so without --cfg it would overlook a file that you restore from a copy.
	cargo rustc --quiet --release --bin store --target-dir "$built" -- --cfg "sum=\"$sum\""
	echo "$sum $(inputs)" >"$built/sum"
fi
exec "$built/release/store"
