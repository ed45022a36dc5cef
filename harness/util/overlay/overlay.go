// Package overlay builds changed sources without touching the reader's files.
//
// go build -overlay reads a list that says which file to build in place of which.
package overlay

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"zeyrho/harness/util/textfile"
)

type list struct{ Replace map[string]string }

// Write writes an overlay into dir, and returns the path to pass to -overlay. files holds the new
// text for each absolute path; a copy lies below dir as its original does below root. If base is
// not "", it is another overlay, whose other changes are kept.
func Write[Text string | []byte](root, dir, base string, files map[string]Text) (string, error) {
	replace, err := Read(base)
	if err != nil {
		return "", err
	}
	for file, text := range files {
		replace[file] = filepath.Join(dir, strings.TrimPrefix(file, root))
		if err := textfile.Write(replace[file], string(text)); err != nil {
			return "", err
		}
	}

	text, _ := json.Marshal(list{replace}) // strings always have a JSON form
	name := filepath.Join(dir, "overlay.json")
	return name, textfile.Write(name, string(text))
}

// Read returns which file an overlay builds in place of which. If file is "", the map is empty.
func Read(file string) (map[string]string, error) {
	l := list{Replace: map[string]string{}}
	if file == "" {
		return l.Replace, nil
	}

	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &l)
	}
	if err != nil {
		return nil, fmt.Errorf("read an overlay: %w", err)
	}
	return l.Replace, nil
}

// flag matches -overlay in GOFLAGS, where a path with spaces needs quotes.
var flag = regexp.MustCompile(`"-overlay=([^"]*)"|'-overlay=([^']*)'|-overlay=(\S*)`)

// Inherited returns the overlay that GOFLAGS names, or "". The go command takes only the last.
func Inherited() (file string) {
	for _, m := range flag.FindAllStringSubmatch(os.Getenv("GOFLAGS"), -1) {
		file = m[1] + m[2] + m[3]
	}
	return file
}
