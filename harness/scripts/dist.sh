#!/bin/sh
# usage: [VERSION=NAME] dist.sh FOLDER [TARGET...]
# Writes an archive of the program zeyrho and the pages for each target to FOLDER, and SHA256SUMS. A target is
# SYSTEM/PROCESSOR, in Go's words. The target "here" is this machine, built with Go's usual
# settings: it reuses what is already compiled, but may not run anywhere else.
set -eu

all='linux/amd64 linux/arm64 darwin/amd64 darwin/arm64'
out=${1:?usage: dist.sh FOLDER [TARGET...]}
shift
targets=${*:-$all}
for target in $targets; do
	case " $all here " in
	*" $target "*) ;;
	*)
		echo "There is no target '$target'. Choose from: $all here" >&2
		exit 1
		;;
	esac
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
mkdir -p "$out" "$work/bundle" "$work/archives"

# The pages and the Python stages, which are the same in every archive.
go run -buildvcs=false ./harness site -o "$work/site"
go run -buildvcs=false ./harness/site/cmd/offline "$work/site" "$work/docs"
for stage in 01 02 03 04 05 06 07 08 members shards; do
	FROM=$stage MINE=$work/small-store/$stage sh harness/scripts/scratch.sh python >/dev/null
done

# The files that the program hands out. An overlay shows them to the compiler as if they were in
# harness/cli/cmd/zeyrho/bundle, so that nothing is written among the sources.
echo "${VERSION:-$(git describe --tags --always --dirty 2>/dev/null || echo unknown)}" >"$work/bundle/version"
cp "$work/docs/protocol.md" "$work/docs/your-own-store.md" "$work/bundle"
cp "$work/docs/play.html" "$work/bundle/playground.html"
touch "$work/bundle/stage-08" # the challenges measure it; each archive builds its own
entries=
for file in "$work"/bundle/*; do
	entries="$entries${entries:+,} \"harness/cli/cmd/zeyrho/bundle/${file##*/}\": \"$file\""
done
for file in exercises/your-own-store/[Ss]tore.* exercises/your-own-store/start-*.sh exercises/your-own-store/Cargo.toml \
	exercises/your-own-store/python/*.py solutions/from-scratch/*/python/*.py solutions/from-scratch/python/*.py \
	solutions/from-scratch/python/start.sh; do # these keep their paths; see harness/judge/course/starter
	entries="$entries, \"harness/cli/cmd/zeyrho/bundle/$file\": \"$file\""
done
printf '{"Replace": {%s}}\n' "$entries" >"$work/overlay.json"

licence() { # TITLE, FOLDER: prints the licence in that folder, and fails if there is none
	printf '==== %s ====\n\n' "$1"
	text=$(find "$2" -maxdepth 1 -type f \( -name 'LICENSE*' -o -name 'COPYING*' -o -name 'NOTICE*' \) -exec cat {} +)
	[ -n "$text" ] || { echo "$1 has no licence in $2." >&2; return 1; }
	printf '%s\n\n' "$text"
}

licences() { # prints the licences of everything that is linked in
	# Some installations of Go leave out its licence. That of x/sys is the same text.
	licence Go "$(go list -m -f '{{.Dir}}' golang.org/x/sys)"
	go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' ./harness/cli/cmd/zeyrho >"$work/modules"
	sort -u -o "$work/modules" "$work/modules"
	while read -r module folder; do
		[ -z "$module" ] || licence "$module" "$folder"
	done <"$work/modules"
}

archive() ( # TARGET: builds and packs it
	portable=
	if [ "$1" != here ]; then
		export GOOS="${1%/*}" GOARCH="${1#*/}" CGO_ENABLED=0
		portable=-trimpath
	fi
	name=zeyrho-$(go env GOOS)-$(go env GOARCH)
	echo "Building $name."
	mkdir -p "$work/$name"
	rm "$work/bundle/stage-08"
	go build $portable -buildvcs=false -ldflags '-s -w' -o "$work/bundle/stage-08" ./solutions/from-scratch/08
	go build $portable -buildvcs=false -ldflags '-s -w' -overlay "$work/overlay.json" -o "$work/$name/zeyrho" ./harness/cli/cmd/zeyrho
	cp LICENSE harness/cli/cmd/zeyrho/archive/README.txt "$work/$name"
	cp -R "$work/docs" "$work/small-store" "$work/$name"
	licences >"$work/$name/LICENSES-THIRD-PARTY"
	COPYFILE_DISABLE=1 tar -czf "$work/archives/$name.tar.gz" -C "$work" "$name" # macOS would add ._ files
)

for target in $targets; do
	archive "$target"
done

sum='shasum -a 256' # macOS may have no sha256sum
if command -v sha256sum >/dev/null; then sum=sha256sum; fi
(cd "$work/archives" && $sum zeyrho-*.tar.gz >SHA256SUMS)
rm -f "$out"/zeyrho-*.tar.gz
mv "$work"/archives/* "$out"
echo "The archives and their checksums are in $out."
