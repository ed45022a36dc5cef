package site

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/steps/support/saved"
)

// Link leads from the page of a recorded run to another page. The zero Link leads nowhere.
type Link struct{ Text, URL string }

// recording is a recorded run.
type recording struct{ file, page, scenario, column string }

// chapter is a numbered page of the course.
type chapter struct{ page, title, text string }

// opens reports whether c is the first chapter of a step, such as 08.
func (c chapter) opens(step string) bool { return strings.HasPrefix(c.title, "Chapter "+step+":") }

// survey reads the chapters and the recorded runs, which link to each other.
func (s *Site) survey() error {
	s.chapters, s.recordings = nil, nil
	docs := filepath.Join(s.Root, "docs")
	files, _ := fs.Glob(os.DirFS(docs), "[0-9][0-9]-*.md")
	inside, _ := fs.Glob(os.DirFS(docs), "inside/*.md")
	for _, name := range slices.DeleteFunc(append(files, inside...), isLeftover) {
		text, err := saved.ReadFile(filepath.Join(docs, name))
		if err != nil {
			return err
		}
		title, _, _ := strings.Cut(strings.TrimPrefix(string(text), "# "), "\n")
		s.chapters = append(s.chapters, chapter{strings.TrimSuffix(name, ".md") + ".html", title, string(text)})
	}
	files, _ = filepath.Glob(filepath.Join(docs, "runs", "*.jsonl*"))
	for _, file := range slices.DeleteFunc(files, isLeftover) {
		scenario, column, err := s.Cell(file)
		if err != nil {
			return err
		}
		name, _ := runName(filepath.ToSlash(file))
		s.recordings = append(s.recordings, recording{file, name + ".html", scenario, column})
	}
	return nil
}

// writeRuns writes the page of each recorded run, with links to its chapter and to the next run.
func (s *Site) writeRuns() error {
	for i, r := range s.recordings {
		var next Link
		if i+1 < len(s.recordings) {
			after := s.recordings[i+1]
			next = Link{after.scenario + " × step " + after.column, after.page}
		}
		back := s.chapterOfRun(filepath.Base(r.file))
		if err := s.make("runs/"+r.page, func(w io.Writer) error { return s.Run(w, r.file, back, next) }); err != nil {
			return err
		}
	}
	return nil
}

// chapterOfRun returns a link to the chapter that shows or links the run in a file. If several
// chapters do, or none, it prefers the chapter of the step that the file's name begins with.
func (s *Site) chapterOfRun(file string) (back Link) {
	step, _, _ := strings.Cut(file, "-")
	best := 0
	for _, c := range s.chapters {
		rank := 0
		if strings.Contains(c.text, "runs/"+file) {
			rank += 2
		}
		if c.opens(step) {
			rank++
		}
		if rank > best {
			best, back = rank, Link{c.title, "../" + c.page}
		}
	}
	return back
}
