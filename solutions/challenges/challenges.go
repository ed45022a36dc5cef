// Package challenges hands our answers to the challenges to the harness. It is no part of them: see README.md.
package challenges

import "embed"

// Files holds a folder for each answer, with the files that it adds and its changes.diff.
//
//go:embed */[^.]*.go */changes.diff
var Files embed.FS
