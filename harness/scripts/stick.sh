#!/bin/sh
# usage: stick.sh
# Fills .build/stick with everything a class needs to work without the internet. GO_DL is the
# address of a folder with Go's archives; the default is https://go.dev/dl.
set -eu

branch=$(git branch --show-current)
case $branch in
'' | exercise/*) echo 'First switch to the branch that the class should get: git switch main' >&2; exit 1 ;;
esac

# Git would bundle a shallow clone without complaint, but nobody could clone that bundle.
shallow=$(git rev-parse --is-shallow-repository)
if [ "$shallow" = true ]; then
	echo 'The stick needs the whole history, and this clone is shallow. First type: git fetch --unshallow' >&2
	exit 1
fi

stick=$PWD/.build/stick
go=$(go env GOVERSION)
go=${go%%[!a-z0-9.]*} # a distribution may add to the version, as in go1.26.1-X:nodwarf5
oldest=$(go list -m -f '{{.GoVersion}}')
from=${GO_DL:-https://go.dev/dl}
mkdir -p "$stick"

# The README comes first, so that the stick is of use even if a download fails.
cat >"$stick/README.txt" <<EOF
You need git, make and Go $oldest or later. If you lack that Go, unpack the archive for your system.
(The second line lasts for this terminal only. Add it to ~/.profile, or to ~/.zprofile on a Mac.)

  mkdir -p ~/.local && tar -C ~/.local -xzf $go.SYSTEM.tar.gz
  export PATH=~/.local/go/bin:\$PATH

Then, in this folder:

  git clone zeyrho.bundle ~/zeyrho
  GOPROXY="file://\$PWD/modules" sh -c 'cd ~/zeyrho && go mod download'

Now pass the stick on and start the first build. It takes minutes, so do not put it off.

  cd ~/zeyrho
  make exercise-4.2
  make try
  make leave
  git branch -D exercise/4.2

make try says "Not solved yet", and make calls that an error. That is expected: your
machine is ready. The last line lets you start the exercise over in class.
EOF

rm -rf "$stick/modules" .build/modules
mkdir -p .build/modules/cache/download
git bundle create --quiet "$stick/zeyrho.bundle" HEAD "refs/heads/$branch"
GOPROXY="file://$(go env GOMODCACHE)/cache/download,$(go env GOPROXY)" GOMODCACHE=$PWD/.build/modules go mod download -modcacherw
mv .build/modules/cache/download "$stick/modules"
rm -r .build/modules
for system in linux-amd64 linux-arm64 darwin-amd64 darwin-arm64; do
	archive=$go.$system.tar.gz
	[ ! -e "$stick/$archive" ] || continue
	if ! curl -fL -# -o "$stick/$archive.part" "$from/$archive"; then
		rm -f "$stick/$archive.part"
		cat >&2 <<EOF
Could not fetch $from/$archive.
Set GO_DL to a mirror or a folder that has Go's archives:  make stick GO_DL=file:///path/to/folder
Everything else is in .build/stick, which is enough for a class that already has Go.
EOF
		exit 1
	fi
	mv "$stick/$archive.part" "$stick/$archive"
done
du -sh "$stick"
