// Package lazyregexp compiles a regular expression on its first use.
//
// The judge starts its own program for every node and every client, some 700 times in a run. Those
// copies never match a pattern, so they should not compile any.
package lazyregexp

import (
	"regexp"
	"sync"
)

// Regexp returns a compiled pattern. It is safe for concurrent use.
type Regexp func() *regexp.Regexp

// New is like regexp.MustCompile, except that a bad pattern panics at its first use.
func New(pattern string) Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}
