package gotest

import (
	"regexp"
	"strings"

	"zeyrho/harness/rig/describe"
)

// Failure is a test or subtest that failed, or a package that failed outside its tests.
type Failure struct {
	Dir     string // the package's folder in the module
	Test    string // "" for a package
	Subtest string // "" for a test that has failed by itself
	Message string // what it printed, without stack traces
	Race    bool   // whether it ran under the race detector
}

// Name returns the name of the test with its subtest.
func (f Failure) Name() string { return strings.TrimSuffix(f.Test+"/"+f.Subtest, "/") }

// IsRace reports whether the test has found a data race.
func (f Failure) IsRace() bool { return strings.Contains(f.Message, "data race") }

// Command returns the command that repeats the test.
func (f Failure) Command() string {
	command := "go test"
	if f.Race {
		command += " -race"
	}
	command += " ./" + f.Dir
	if f.Test != "" {
		command += " -run " + describe.Word(Pattern(f.Name()))
	}
	return command
}

// Accept returns the command that records a package's transcripts again, or "" if the test
// compares no transcript, or did not get to its end.
func (f Failure) Accept() string {
	switch {
	case !f.IsTranscript() || brokeOff.MatchString(f.Message):
		return ""
	case f.Test == "TestConversations":
		return "go test ./" + f.Dir + " -run Conversations -rewrite"
	}
	return "go test ./" + f.Dir + " -run AsWritten -update"
}

// IsTranscript reports whether the test compares a run with a file that is named after its subtest.
func (f Failure) IsTranscript() bool {
	return f.Subtest != "" && (f.Test == "TestConversations" || strings.HasSuffix(f.Test, "AsWritten"))
}

var brokeOff = regexp.MustCompile(`panic: |fatal error: |(?m)^and then: `)

// The places in a name at which a word ends.
var (
	beforeWord     = regexp.MustCompile(`[A-Z][a-z]+|\d+`)
	afterLowerCase = regexp.MustCompile(`([a-z\d])([A-Z])`)
)

// Sentence returns the test's name as a sentence: our tests are named after what they guarantee.
func (f Failure) Sentence() string {
	if strings.HasPrefix(f.Test, "Example") {
		return f.Test + " prints what its comment says."
	}
	name := beforeWord.ReplaceAllString(strings.TrimPrefix(f.Test, "Test"), " $0")
	words := strings.Fields(afterLowerCase.ReplaceAllString(name, "$1 $2"))
	if len(words) == 0 {
		return "The package's tests compile and finish."
	}
	for i, word := range words {
		isAcronym := len(word) > 1 && word == strings.ToUpper(word)
		if i > 0 && !isAcronym {
			words[i] = strings.ToLower(word)
		}
	}
	if f.Subtest != "" {
		return strings.Join(words, " ") + ": " + strings.ReplaceAll(strings.TrimSuffix(f.Subtest, ".txt"), "_", " ") + "."
	}
	return strings.Join(words, " ") + "."
}
