#!/bin/sh
# usage: audit.sh
# Runs the checks that need the network, another program or a build for another system.
set -eu

here=$(dirname "$0")
. "$here/checklist.sh"

scripts() {
	if ! command -v shellcheck >/dev/null; then
		echo 'shellcheck is missing. Debian, Ubuntu: sudo apt-get install shellcheck. macOS: brew install shellcheck.'
		return 1
	fi
	shellcheck --external-sources --source-path=SCRIPTDIR .ci/run "$here"/*.sh exercises/real-systems/*.sh exercises/your-own-store/*.sh steps/03-server/alice.sh
}

check shellcheck '' scripts
check actionlint '' linter actionlint .github/workflows/*.yml exercises/your-own-store/judge.yml
check linux/386 '' env GOOS=linux GOARCH=386 go vet ./...
check linux/arm '' env GOOS=linux GOARCH=arm go vet ./...
check macOS '' both env GOOS=darwin GOARCH=arm64 go vet ./...
check govulncheck 'govulncheck needs the network, to ask the Go vulnerability database.' both linter govulncheck ./...
finish
