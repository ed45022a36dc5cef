// Sources writes the Go files of our answer to a challenge, for make scratch.
//
//	go run ./harness/judge/mistakes/cmd/sources FOLDER pre-vote
//
// Run it in the root of the repository. It overwrites files in FOLDER, which make scratch has checked before.
package main

import (
	"errors"
	"fmt"
	"go/format"
	"os"
	"path/filepath"

	"zeyrho/harness/judge/mistakes"
)

func main() {
	if err := write(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func write(args []string) error {
	if len(args) != 2 {
		return errors.New("usage: sources FOLDER STORE, with the name of a challenge or a name from " + mistakes.Home)
	}
	folder, store := args[0], args[1]
	source, err := mistakes.Load(".", store)
	if err != nil {
		return err
	}
	goFiles := mistakes.Source{}
	for name, text := range source {
		if filepath.Ext(name) != ".go" {
			continue
		}
		formatted, err := format.Source([]byte(text)) // a diff does not realign the lines around it
		if err != nil {
			return fmt.Errorf("formatting %s: %w", name, err)
		}
		goFiles[name] = string(formatted)
	}
	return goFiles.Write(folder)
}
