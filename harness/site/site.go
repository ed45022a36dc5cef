// Package site answers: what becomes of the documents when they are a site?
//
// They are written for the pages of a repository, where a link to a source file just works. For
// the site, Write makes a copy in which
//
//   - every file that is linked to has a page, and every directory a list of its files;
//   - every recorded run has its page, linked from where a chapter shows the run, and from the grid;
//   - what the harness says is coloured, and its long lines are whole;
//   - links to a tour of the playground begin it.
package site

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Site is what a copy is made of.
type Site struct {
	Root string // of the repository
	Out  string // a directory, which is made anew
	Repo string // where everybody can get the code, or ""
	Cell func(history string) (scenario, column string, err error)
	Run  func(w io.Writer, history string, back, next Link) error // makes the page of a recorded run
	Play func(w io.Writer) error                                  // makes the playground

	sources []string          // files and directories that are linked to
	cells   map[string]string // the page of the recorded run, by scenario and column
}

// Write makes the copy. If only the text has changed, the rest can stay as it is.
func (s *Site) Write(onlyText bool) error {
	s.cells = map[string]string{}
	runs, err := filepath.Glob(filepath.Join(s.Root, "docs", "runs", "*.jsonl*"))
	for _, file := range runs {
		scenario, column, wrong := s.Cell(file)
		name, _ := runName(filepath.ToSlash(file))
		s.cells[scenario+" "+column] = "runs/" + name + ".html"
		err = errors.Join(err, wrong)
	}
	if err != nil {
		return err
	}
	if !onlyText {
		if err := os.RemoveAll(s.Out); err != nil {
			return err
		}
	}
	err = filepath.WalkDir(filepath.Join(s.Root, "docs"), func(file string, d fs.DirEntry, err error) error {
		name, _ := filepath.Rel(filepath.Join(s.Root, "docs"), file)
		if err != nil || d.IsDir() {
			return err
		}
		return s.file(filepath.ToSlash(name), onlyText)
	})
	if err != nil {
		return err
	}
	if !onlyText {
		err = s.make("play.html", s.Play)
	}
	for i := 0; i < len(s.sources) && err == nil; i++ { // it grows, by what directories have
		err = s.source(s.sources[i])
	}
	return err
}

func (s *Site) make(name string, write func(io.Writer) error) error {
	to := filepath.Join(s.Out, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	f, err := os.Create(to)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Close())
}

func (s *Site) put(name, text string) error {
	return s.make(name, func(w io.Writer) error { _, err := io.WriteString(w, text); return err })
}

// file makes what becomes of a file in docs/.
func (s *Site) file(name string, onlyText bool) error {
	from := filepath.Join(s.Root, "docs", filepath.FromSlash(name))
	history, isRun := runName(name)
	switch {
	case path.Ext(name) == ".md":
		text, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		return s.put(name, s.text(name, string(text)))
	case onlyText:
		return nil
	case isRun:
		return s.make("runs/"+history+".html", func(w io.Writer) error { return s.run(w, from) })
	}
	return s.make(name, func(w io.Writer) error {
		f, err := os.Open(from)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = io.Copy(w, f)
		return err
	})
}

// runName returns the name of a recorded run, if a file is one.
func runName(file string) (name string, is bool) {
	name, is = strings.CutSuffix(strings.TrimSuffix(path.Base(file), ".gz"), ".jsonl")
	return name, is
}

const gridFile = "assets/matrix.svg"

var style = regexp.MustCompile(`(?s)<style>.*</style>\n`)

// grid returns the grid in the place of its picture, with links. Its style is that of the site.
func (s *Site) grid(picture string) string {
	text, err := os.ReadFile(filepath.Join(s.Root, "docs", gridFile))
	if err != nil {
		return picture
	}
	var columns []string
	var out strings.Builder
	scenario, at := "", 0
	for line := range strings.Lines(style.ReplaceAllString(string(text), "")) {
		_, said, _ := strings.Cut(strings.TrimSuffix(line, "</text>\n"), ">")
		switch {
		case strings.HasPrefix(line, `<text class="head"`):
			columns = append(columns, said)
		case strings.HasPrefix(line, "<text "):
			scenario, at = said, 0
		case strings.HasPrefix(line, "<g "):
			line = `<a href="` + s.leads(scenario, columns[at]) + `">` + strings.TrimSpace(line) + "</a>\n"
			at++
		}
		out.WriteString(line)
	}
	return `<div class="grid">` + "\n" + out.String() + "</div>"
}

// leads returns where a cell of the grid leads: to its run, or to the chapter of the step.
func (s *Site) leads(scenario, column string) string {
	for cell, run := range s.cells {
		of, step, _ := strings.Cut(cell, " ")
		if of == scenario && strings.HasPrefix(column+"-", step+"-") {
			return run
		}
	}
	chapters, _ := filepath.Glob(filepath.Join(s.Root, "docs", column[:2]+"-*.md"))
	if len(chapters) == 0 {
		return "#"
	}
	return strings.TrimSuffix(filepath.Base(chapters[0]), ".md") + ".html"
}

// pageOf returns where the page of a source file is, and sees to it that there is one.
func (s *Site) pageOf(file string) string {
	if !slices.Contains(s.sources, file) {
		s.sources = append(s.sources, file)
	}
	return "source/" + file + ".md"
}

var languages = map[string]string{".go": "go", ".sh": "sh", ".diff": "diff", ".yml": "yaml"}

// source makes the page of a file, or of a directory.
func (s *Site) source(file string) error {
	from := filepath.Join(s.Root, filepath.FromSlash(file))
	if in, err := os.ReadDir(from); err == nil {
		list := "# " + file + "\n\n"
		for _, d := range in {
			if !d.IsDir() && !strings.HasPrefix(d.Name(), ".") {
				s.pageOf(path.Join(file, d.Name()))
				list += "- [" + d.Name() + "](" + path.Base(file) + "/" + d.Name() + ".md)\n"
			}
		}
		return s.put("source/"+file+".md", list)
	}
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	page := listing(file, string(text))
	if path.Ext(file) == ".md" {
		page = s.text("source/"+file+".md", string(text))
	}
	return s.put("source/"+file+".md", page)
}

// listing shows a file in a fence that is longer than any in it.
func listing(file, text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	language := languages[path.Ext(file)]
	if language == "" {
		language = "text"
	}
	return "# " + file + "\n\n" + fence + language + "\n" + strings.TrimRight(text, "\n") + "\n" + fence + "\n"
}
