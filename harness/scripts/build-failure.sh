# shellcheck shell=sh
# Read by the scripts that build our programs for a reader.

# explain_build_failure follows Go's own errors, and says where to look for their cause.
explain_build_failure() {
	system=$(go env GOOS)
	case $system in
	linux | darwin) ;;
	windows)
		echo 'The course needs Linux or macOS. On Windows, use WSL2: run "wsl --install" in PowerShell, then clone inside it.'
		return
		;;
	*)
		echo "The course needs Linux or macOS. On $system, use a virtual machine with Linux."
		return
		;;
	esac

	cache=$(go env GOCACHE)
	if [ "$cache" != off ] && ! { mkdir -p "$cache" 2>/dev/null && [ -w "$cache" ]; }; then
		echo "Go cannot write to its cache, $cache. To use another directory, set GOCACHE or XDG_CACHE_HOME."
		echo 'If Go then cannot download its modules, set GOMODCACHE too.'
		return
	fi

	changed=$(git --no-optional-locks status --porcelain --untracked-files=all -- '*.go' go.mod go.sum 2>/dev/null) || changed=
	if [ -n "$changed" ]; then
		echo "git status and git diff show what you have changed. If that isn't the cause, run make doctor."
	else
		echo 'Run make doctor to check Go, its settings and the libraries.'
	fi
}
