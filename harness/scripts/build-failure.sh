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

	changed=$(git --no-optional-locks status --porcelain --untracked-files=all -- '*.go' go.mod go.sum 2>/dev/null) || changed=
	if [ -n "$changed" ]; then
		echo 'git status and git diff show what you have changed. If the cause is not there, type make doctor.'
	else
		echo 'Type make doctor: it checks Go, its settings and the libraries, and says what to do.'
	fi
}
