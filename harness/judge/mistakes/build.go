package mistakes

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"zeyrho/harness/util/gocmd"
)

// Builder builds each store once, and those on the same base into one program where it can.
// Its methods may be called side by side.
type Builder struct {
	Root string // of the repository
	Dir  string // gets the sources and the programs

	commands, shared sync.Map // of functions that do their work once: by store, and by base
}

// sharedFolders leaves out the simulator's, and the right stores that must build as a reader's do.
var sharedFolders = []string{Wrong, Classic, Shortcuts, Parts, Demands, CrashPoints, Props, Variants}

// sharedProgram is what Combine makes of the diffs on one base.
type sharedProgram struct {
	path  string
	alone []string
}

// Command returns the command that runs a store. For one in Go, that is only the path of a program.
func (b *Builder) Command(name string) ([]string, error) {
	return once(&b.commands, name, func() ([]string, error) {
		source, err := Load(b.Root, name)
		if err != nil {
			return nil, err
		}
		dir := filepath.Join(b.Dir, "stores", name)
		if err := source.Write(dir); err != nil {
			return nil, err
		}
		switch {
		case source["main.py"] != "":
			return []string{"python3", filepath.Join(dir, "main.py")}, nil
		case source["main.js"] != "":
			return []string{"node", filepath.Join(dir, "main.js")}, nil
		}
		program := filepath.Join(dir, name)
		return []string{program}, b.build(name, dir, program)
	})
}

// build writes the program of a store whose source is in dir.
func (b *Builder) build(name, dir, program string) error {
	d, err := Named(name)
	if err != nil || !slices.Contains(sharedFolders, d.Folder) {
		return Compile(dir, program)
	}
	// If one diff spoils the shared program, all are built alone, and so only that one fails.
	if shared, err := b.sharedBy(d.On); err == nil && !slices.Contains(shared.alone, name) {
		return os.Link(shared.path, program)
	}
	if err := Compile(dir, program); err != nil {
		return fmt.Errorf("with %s, %w", d.File(), err)
	}
	return nil
}

func (b *Builder) sharedBy(base string) (sharedProgram, error) {
	return once(&b.shared, base, func() (sharedProgram, error) {
		all, err := In(sharedFolders...)
		if err != nil {
			return sharedProgram{}, err
		}
		combined, alone, err := CombineDiffs(b.Root, base, all)
		if err != nil {
			return sharedProgram{}, err
		}
		dir := filepath.Join(b.Dir, "shared", base)
		if err := combined.Write(dir); err != nil {
			return sharedProgram{}, err
		}
		program := filepath.Join(dir, "program")
		return sharedProgram{program, alone}, Compile(dir, program)
	})
}

// CombineDiffs is Combine for those of diffs that are on base.
func CombineDiffs(root, base string, diffs []Diff) (combined Source, alone []string, err error) {
	original, err := Load(root, base)
	if err != nil {
		return nil, nil, err
	}
	stores := map[string]Source{}
	for _, d := range diffs {
		if d.On == base {
			if stores[d.Name], err = Load(root, d.Name); err != nil {
				return nil, nil, err
			}
		}
	}
	return Combine(original, stores)
}

// Compile builds the store in dir.
func Compile(dir, program string) error {
	if _, err := gocmd.In(dir).Run(context.Background(), "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program); err != nil {
		return fmt.Errorf("the store does not compile: %w", err)
	}
	return nil
}

// Build writes the program of s, and leaves no sources behind. program must be an absolute path.
func (s Source) Build(program string) error {
	dir, err := os.MkdirTemp("", "zeyrho-store-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := s.Write(dir); err != nil {
		return err
	}
	return Compile(dir, program)
}

// once returns what work returned when it was first called for key.
func once[T any](done *sync.Map, key string, work func() (T, error)) (T, error) {
	first, _ := done.LoadOrStore(key, sync.OnceValues(work))
	return first.(func() (T, error))()
}
