#!/bin/sh
# usage: audit.sh
# Lints the workflows, and runs the checks that need the network or a build for another system.
set -eu

here=$(dirname "$0")
. "$here/checklist.sh"

check actionlint '' linter actionlint .github/workflows/*.yml exercises/your-own-store/judge.yml
check linux/386 '' env GOOS=linux GOARCH=386 go vet ./...
check linux/arm '' env GOOS=linux GOARCH=arm go vet ./...
check macOS '' both env GOOS=darwin GOARCH=arm64 go vet ./...
check govulncheck 'govulncheck needs the network, to ask the Go vulnerability database.' both linter govulncheck ./...
finish
