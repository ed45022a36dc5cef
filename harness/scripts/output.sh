# shellcheck shell=sh disable=SC2034 # the scripts that read this file use its variable
# Read by run.sh and programs.sh. It sets $build, the folder for what they make.

build=.build
if ! mkdir -p $build 2>/dev/null || [ ! -w $build ]; then # somebody else's clone
	build=${XDG_CACHE_HOME:-$HOME/.cache}/zeyrho/output
fi
