# shellcheck shell=sh
# Read by scratch.sh and handout.sh, which fill a folder that may not exist yet. Both have a function die.

# check_destination FOLDER CLONE ADVICE ends the script unless FOLDER is, or can become, a folder
# outside CLONE. After that, creating FOLDER cannot change where its path leads.
check_destination() {
	case $1 in
	/*) above=$1 ;;
	*) above=./$1 ;;
	esac
	missing= # the rest of the path, below the nearest folder that exists
	while [ ! -d "$above/" ]; do
		if [ -L "$above" ] && [ ! -e "$above" ]; then
			die "${above#./} is a link that leads nowhere. $3"
		elif [ -e "$above" ]; then
			die "${above#./} is a file. $3"
		fi
		missing=${above##*/}/$missing
		above=${above%/*}
	done

	# new/../notes does not exist, until mkdir -p creates new. Then it is somebody's notes.
	case /$missing in
	*/../*) die "$1 has .. after a folder that does not exist. $3" ;;
	esac
	above=$(CDPATH='' cd -P "$above/" && pwd -P) || die "You may not enter $1. $3"
	case $above/$missing in
	"$2"/*) die "$1 is inside the course's repository. $3" ;;
	*/.git/*) die "$1 is among git's own files. $3" ;;
	esac
}
