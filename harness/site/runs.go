package site

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Link leads from the page of a recorded run to another page. The zero Link leads nowhere.
type Link struct{ Text, URL string }

// run writes the page of a recorded run, with links to its chapter and to the next run.
func (s *Site) run(w io.Writer, history string) error {
	back, err := s.chapterOfRun(filepath.Base(history))
	if err != nil {
		return err
	}
	var next Link
	runs, _ := filepath.Glob(filepath.Join(filepath.Dir(history), "*.jsonl*"))
	if i := slices.Index(runs, history) + 1; i < len(runs) {
		scenario, column, err := s.Cell(runs[i])
		if err != nil {
			return err
		}
		name, _ := runName(filepath.ToSlash(runs[i]))
		next = Link{scenario + " × step " + column, name + ".html"}
	}
	return s.Run(w, history, back, next)
}

// chapterOfRun returns a link to the chapter that shows or links the run in a file. If several
// chapters do, or none, it prefers the chapter of the step that the file's name begins with.
func (s *Site) chapterOfRun(file string) (back Link, err error) {
	step, _, _ := strings.Cut(file, "-")
	chapters, _ := filepath.Glob(filepath.Join(s.Root, "docs", "[0-9][0-9]-*.md"))
	best := 0
	for _, chapter := range chapters {
		text, err := os.ReadFile(chapter)
		if err != nil {
			return Link{}, err
		}
		title, _, _ := strings.Cut(strings.TrimPrefix(string(text), "# "), "\n")
		rank := 0
		if strings.Contains(string(text), "runs/"+file) {
			rank += 2
		}
		if strings.HasPrefix(title, "Step "+step+":") {
			rank++
		}
		if rank > best {
			best, back = rank, Link{title, "../" + strings.TrimSuffix(filepath.Base(chapter), ".md") + ".html"}
		}
	}
	return back, nil
}
