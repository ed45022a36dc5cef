// Package debugprint sends the prints that a reader adds to a step into files, so that they change no verdict.
//
// A step's standard output is taken: it carries a shell's answers, an Example's output and the
// driver's report. Once a print is mixed into those, nobody can tell them apart. So the harness compiles
// copies of the files that print (go build -overlay), in which each print goes to package sink.
package debugprint

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/lab/debugprint/sink"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/overlay"
)

// sinkDir is where the overlay puts package sink, so that a step may import it.
const sinkDir = "steps/internal/sink"

//go:embed sink/sink.go
var sinkSource []byte

// Diversion is the prints that were found. Its zero value stands for none.
type Diversion struct {
	places []string // such as steps/01-map/kv/map.go:31
	dir    string
	flags  string // GOFLAGS as it was
}

// Divert changes the environment until End is called: whatever the go command then builds of the steps at root
// prints into the folder .build/prints/NAME. It does nothing if no step prints, or if prints are diverted already.
func Divert(root, name string) (Diversion, error) {
	if os.Getenv(sink.Variable) != "" {
		return Diversion{}, nil
	}
	d := Diversion{dir: filepath.Join(cmdline.Output("prints"), name), flags: os.Getenv("GOFLAGS")}
	if err := d.begin(root); err != nil {
		return Diversion{}, fmt.Errorf("divert the steps' prints to %s: %w", d.dir, err)
	}
	return d, nil
}

func (d *Diversion) begin(root string) error {
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	replace, err := overlay.Read(overlay.Inherited())
	if err != nil {
		return err
	}
	files, err := d.rewriteSteps(root, replace)
	if err != nil || len(files) == 0 {
		return err
	}

	dir, err := filepath.Abs(d.dir)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	files[filepath.Join(root, sinkDir, "sink.go")] = sinkSource
	file, err := overlay.Write(root, filepath.Join(dir, ".sources"), overlay.Inherited(), files)
	if err != nil {
		return err
	}
	return errors.Join(os.Setenv("GOFLAGS", d.flags+` "-overlay=`+file+`"`), os.Setenv(sink.Variable, dir))
}

// rewriteSteps notes the place of each print, and returns the new text of the files that have any.
func (d *Diversion) rewriteSteps(root string, replace map[string]string) (map[string][]byte, error) {
	files := map[string][]byte{}
	err := fs.WalkDir(os.DirFS(root), "steps", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !isSource(entry) {
			return err
		}
		file := filepath.Join(root, name)
		text, err := os.ReadFile(cmp.Or(replace[file], file))
		changed, lines := rewrite(file, text)
		for _, line := range lines {
			files[file] = changed
			d.places = append(d.places, fmt.Sprintf("%s:%d", name, line))
		}
		return err
	})
	return files, err
}

func isSource(entry fs.DirEntry) bool {
	name := entry.Name()
	return entry.Type().IsRegular() && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && !strings.HasPrefix(name, ".")
}

// End restores the environment.
func (d Diversion) End() {
	if d.places != nil {
		os.Setenv("GOFLAGS", d.flags)
		os.Unsetenv(sink.Variable)
	}
}

// Note returns whole lines that say where the prints have gone, or "" if nothing was printed.
func (d Diversion) Note() string {
	if d.places == nil {
		return ""
	}
	if files, _ := fs.Glob(os.DirFS(d.dir), "*.txt"); files == nil {
		return ""
	}
	from := d.places[0]
	if more := len(d.places) - 1; more > 0 {
		from += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("  Your debug output is in %s, one file per process.\n  It comes from %s.\n", d.dir, from)
}
