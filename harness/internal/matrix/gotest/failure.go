package gotest

import (
	"regexp"
	"strings"
)

// Failure is a test that failed, or a package that failed outside its tests.
type Failure struct {
	Dir     string // the package's folder in the module
	Test    string // "" for a package
	Message string // what it printed, without stack traces
	Race    bool   // whether it ran under the race detector
}

// Command returns the command that repeats the test.
func (f Failure) Command() string {
	command := "go test"
	if f.Race {
		command += " -race"
	}
	command += " ./" + f.Dir
	if f.Test != "" {
		command += " -run '^" + f.Test + "$'"
	}
	return command
}

// The places in a name at which a word ends.
var (
	beforeWord     = regexp.MustCompile(`[A-Z][a-z]+|\d+`)
	afterLowerCase = regexp.MustCompile(`([a-z\d])([A-Z])`)
)

// Sentence returns the test's name as a sentence: our tests are named after what they guarantee.
func (f Failure) Sentence() string {
	name := beforeWord.ReplaceAllString(strings.TrimPrefix(f.Test, "Test"), " $0")
	words := strings.Fields(afterLowerCase.ReplaceAllString(name, "$1 $2"))
	if len(words) == 0 {
		return "The package's tests compile and run to their end."
	}
	for i, word := range words {
		isAcronym := len(word) > 1 && word == strings.ToUpper(word)
		if i > 0 && !isAcronym {
			words[i] = strings.ToLower(word)
		}
	}
	return strings.Join(words, " ") + "."
}

var (
	noise      = regexp.MustCompile(`^(===|--- |\+\+\+ |@@ |FAIL|#|Error Trace:|Test:|Diff:|/\S+:\d+|$)`)
	stackTrace = regexp.MustCompile(`^(goroutine \d+|(Read|Write) at 0x)`)
)

// gist returns a test's output up to its first stack trace, without the frames of go test and testify.
func gist(output string) string {
	var kept []string
	for line := range strings.Lines(output) {
		line = strings.Join(strings.Fields(line), " ")
		if stackTrace.MatchString(line) {
			break
		}
		if !noise.MatchString(line) {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "\n")
}
