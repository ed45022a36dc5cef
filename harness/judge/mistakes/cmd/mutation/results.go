package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"sync"
)

// verdict says how far the judge got with a mutant.
type verdict string

const (
	found     verdict = "found"
	green     verdict = "green"
	undecided verdict = "undecided"
	pending   verdict = "pending" // the single tests did not find it, and it has not had a full run of the judge
)

// outcome is what came of a mutant's tests.
type outcome struct {
	Verdict  verdict   `json:"verdict"`
	Test     string    `json:"question,omitempty"` // the test that found it
	Findings []finding `json:"findings,omitempty"`
	Output   string    `json:"said,omitempty"` // the judge's output, unless that was green
}

// result is a line of results.jsonl. Of several lines for a mutant, the last one counts.
type result struct {
	Name string `json:"name"`
	outcome
	Source string `json:"source"` // the checksum of the mutant's files
	Judge  string `json:"judge"`  // the checksum of the judge's program
}

// results keeps what is known about each mutant, in a file that is only appended to.
type results struct {
	mu     sync.Mutex
	file   *os.File
	latest map[string]result
}

// openResults reads the file, or creates it. A line that a kill has torn is skipped.
func openResults(name string) (*results, error) {
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(file)
	if err == nil && len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		_, err = file.WriteString("\n")
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	saved := &results{file: file, latest: map[string]result{}}
	for line := range bytes.Lines(text) {
		var r result
		if json.Unmarshal(line, &r) == nil {
			saved.latest[r.Name] = r
		}
	}
	return saved, nil
}

func (saved *results) get(name string) result {
	saved.mu.Lock()
	defer saved.mu.Unlock()
	return saved.latest[name]
}

// finders returns the test that found each mutant, by the mutant's name.
func (saved *results) finders() map[string]string {
	saved.mu.Lock()
	defer saved.mu.Unlock()
	all := map[string]string{}
	for name, r := range saved.latest {
		if r.Verdict == found {
			all[name] = r.Test
		}
	}
	return all
}

func (saved *results) add(r result) error {
	saved.mu.Lock()
	defer saved.mu.Unlock()
	saved.latest[r.Name] = r
	encoder := json.NewEncoder(saved.file)
	encoder.SetEscapeHTML(false) // so that grep finds a name with < in it
	return encoder.Encode(r)
}

func (saved *results) close() { saved.file.Close() }
