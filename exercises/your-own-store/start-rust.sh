#!/bin/sh
# Starts the store. The judge does that very often, so this calls Cargo only if a source, Rust or a setting has changed.
set -e
CDPATH='' cd "$(dirname "$0")"
built=.build/cargo

rust=$("${RUSTC:-rustc}" --version)
case $rust in 'rustc 1.'[0-9].* | 'rustc 1.'[1-4][0-9].* | 'rustc 1.5'[0-7].*)
	echo "This store needs Rust 1.58 or later, and you have $rust. See https://rustup.rs" >&2
	exit 1
	;;
esac

sources=$(find -L . \( -name '.?*' -o -name target \) -prune -o \
	\( -name '*.rs' -o -name 'Cargo.*' -o -name '*.sh' \) -exec cksum {} + | sort)
[ -n "$sources" ] # if find has failed, an old build must not pass for the current one

# A build can read any variable, so only those that differ from node to node are left out.
# Cargo also reads its configuration in this folder, in every folder above it, and in its home.
settings() {
	env | grep -Ev '^(PORT|DIR|ID|PEERS|PEER_PORT|MEMBERS|GROUP|ROUTES|PRIMARIES)=' | sort
	folder=$(pwd -P)/
	while [ -n "$folder" ]; do
		folder=${folder%/*}
		cksum "$folder"/.cargo/config* || true
	done
	cksum "${CARGO_HOME:-$HOME/.cargo}"/config* || true
} 2>/dev/null
sum=$(printf '%s\n' "$sources" "$rust" "$(settings)" | cksum)

# Cargo lists every file that the last build has read: also included files, and your crates in other folders.
listed() { sed "s/^[^:]*://; s/['\"]/\\\\&/g" "$program.d" | xargs cksum; }
# It leaves out the manifests of those crates and of a workspace. They lie in the folders above the files.
inputs() {
	listed
	listed | cut -d ' ' -f 3- | awk '{ while (sub("/[^/]*$", "") && !seen[$0]++) print }' | while read -r folder; do
		cksum "$folder"/Cargo.* || true
	done
} 2>/dev/null

last=$(cat "$built/last" 2>/dev/null) || true
program=${last%%:*}
if [ ! -x "$program" ] || [ "$last" != "$program:$sum $(inputs)" ]; then
	[ -z "$last" ] || echo "$program:" >"$built/last" # in case this build fails or is interrupted
	# Cargo compares dates, and would overlook a file that you restore from a copy. So such a file
	# gets today's date, and --cfg tells Cargo whether the store's own crate has changed.
	inputs | grep -vxF -f "$built/inputs" 2>/dev/null | while read -r _ _ file; do
		find "$file" ! -newer "$built/inputs" -exec touch {} +
	done
	mkdir -p "$built"
	touch "$built/began"
	texts=$(printf '%s\n' "$sources" "$(inputs)" | cksum)
	report=$(cargo rustc --quiet --release --bin store --target-dir "$built" \
		--message-format json-render-diagnostics -- --cfg "sum=\"$texts\"")
	# The program's folder depends on the settings, such as a default target.
	program=$built/$(printf '%s\n' "$report" | sed -n "s|.*\"executable\":\".*/$built/\([^\"]*\)\".*|\1|p")
	used=$(inputs)
	printf '%s\n' "$used" >"$built/inputs"
	# If you saved a file during the build, the next start must build again.
	saved=$(printf '%s\n' "$used" | while read -r _ _ file; do
		find -H "$file" -newer "$built/began" ! -newer "$built/inputs" ! -path "*/$built/*"
	done)
	[ -z "$saved" ] || sum=stale
	printf '%s\n' "$program:$sum $used" >"$built/last"
fi
exec "$program"
