// Offline renders the course's pages for the download.
//
// It writes the download's folder docs, in which every page is there twice: as HTML for a browser,
// and as the Markdown that the judge's messages name. It takes the place of mkdocs, so that make dist
// needs nothing but Go. Run it in the root of the repository:
//
//	go run ./harness site -o SITE
//	go run ./harness/site/cmd/offline SITE FOLDER
//
// The pages get the download's commands in place of a clone's; see commands.go.
//
// A source file that a page links to comes as a page, as on the site. The file itself would do harm:
// readers keep their store next to docs, and a starter's script compiles every source that it finds.
package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"zeyrho/harness/util/textfile"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: go run ./harness/site/cmd/offline SITE FOLDER\nSITE is what go run ./harness site has written. make dist does both.")
		os.Exit(2)
	}
	c := course{repository: os.DirFS("."), site: os.DirFS(os.Args[1]), out: os.Args[2]}
	if err := c.write(); err != nil {
		fmt.Fprintln(os.Stderr, "writing the download's pages:", err)
		os.Exit(1)
	}
}

// course is what the folder is made from. The name of a file is its path in that folder.
type course struct {
	repository fs.FS
	site       fs.FS // the site's sources
	out        string
}

func (c course) write() error {
	docs, _ := fs.Sub(c.repository, "docs") // the name is valid
	if err := eachFile(docs, c.writeDocument); err != nil {
		return err
	}
	if err := eachFile(c.site, c.writeSiteFile); err != nil {
		return err
	}
	contents, err := c.contents()
	if err != nil {
		return err
	}
	if err := c.writePage("contents.md", contents); err != nil {
		return err
	}
	return c.put("assets/offline.css", style)
}

// writeDocument copies a file from the repository's docs.
func (c course) writeDocument(name, text string) error {
	if path.Ext(name) == ".md" {
		text = c.relinkMarkdown(name, respell(name, text))
	}
	return c.put(name, text)
}

// writeSiteFile renders or copies one of the site's sources.
func (c course) writeSiteFile(name, text string) error {
	switch {
	case isWithheld(name):
		return nil
	case path.Ext(name) == ".md":
		return c.writePage(name, text)
	case name == "projector.html": // in a folder called docs, it links to the files of a clone
		text = strings.NewReplacer(`"workshop.md"`, `"workshop.html"`, "../.build/puzzles.html", "puzzles.html").Replace(text)
	}
	return c.put(name, respell(name, text))
}

func (c course) writePage(name, markdown string) error {
	page, err := render(name, respell(name, markdown))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return c.put(htmlName(name), page)
}

func (c course) put(name, text string) error {
	return textfile.Write(filepath.Join(c.out, filepath.FromSlash(name)), text)
}

// eachFile calls use with the name and the text of every file.
func eachFile(files fs.FS, use func(name, text string) error) error {
	return fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		return use(name, string(text))
	})
}
