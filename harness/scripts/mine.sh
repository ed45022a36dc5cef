# shellcheck shell=sh
# Read by scratch.sh and sim.sh. It sets $mine, the reader's folder, and $where,
# the words that a later make needs to find that folder.

die() {
	printf '%s\n' "$@" >&2
	exit 1
}

mine=${MINE:-../mine}
case $mine in
\~/*) mine=$HOME/${mine#??} ;; # zsh leaves the tilde in MINE=~/store as it is
-*) mine=./$mine ;;
esac
# shellcheck disable=SC2034 # used by those who read this file
case $mine in
../mine) where= ;;
*[!A-Za-z0-9_./-]*) where=" MINE='$mine'" ;;
*) where=" MINE=$mine" ;;
esac
