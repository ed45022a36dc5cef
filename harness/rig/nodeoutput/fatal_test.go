package nodeoutput

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// The judge chooses its hint for a crash by these patterns.
func TestEachFatalErrorMatchesItsOwnPatternOnly(t *testing.T) {
	patterns := map[string]ErrorPattern{"connection": BrokenConnection, "file": FileInTheWay, "parse": Unparsable, "race": Race}
	for want, lines := range map[string][]string{
		"connection": {"BrokenPipeError", "write: broken pipe", "connection reset by peer", "ConnectionRefusedError", "ConnectionAbortedError",
			"RemoteDisconnected", "java.net.ConnectException", "socket hang up", "fetch failed", "write EPIPE", "read ECONNRESET", "connect ECONNREFUSED"},
		"file": {"EEXIST", "FileExistsError", "wal already exists", "database is locked", "cannot take the lock file"},
		"parse": {"Unexpected end of input", "unexpected EOF", "Unexpected token x", "JSONDecodeError", "bad string in JSON at position 3",
			"invalid character 'x'", "EOFError", "java.io.EOFException", "EOF while parsing", "UnexpectedEof", "UnpicklingError"},
		"race": {"concurrent map writes", "ConcurrentModificationException", "dictionary changed size during iteration", "keys changed during iteration", "DATA RACE"},
		"none": {"KeyError: 3", ""},
	} {
		for _, line := range lines {
			for name, pattern := range patterns {
				assert.Equal(t, name == want, pattern.MatchesEndOf("listening\n"+line), "%s in %q", name, line)
			}
		}
	}
}

func TestOnlyTheErrorThatEndsTheOutputIsMatched(t *testing.T) {
	for output, want := range map[string]bool{
		"broken pipe\nelected\nKeyError: 3":                     false,
		"broken pipe\npanic: nil map":                           false,
		"kind: BrokenPipe\nnote: run with RUST_BACKTRACE=1":     true,
		"panic: broken pipe\ngoroutine 1:\nmain()\n\tmain.go:7": true,
		"fatal error: broken pipe\ngoroutine 1:\nmain()":        true,
		"Error: write EPIPE\n    at f (s.js:7)\n    at s.js:9":  true,
		"write EPIPE\n    and then\n    something else":         false,
	} {
		assert.Equal(t, want, BrokenConnection.MatchesEndOf(output), output)
	}
}
