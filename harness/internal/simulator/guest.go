package simulator

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

//go:embed guest
var embeddedGuest embed.FS

// guest holds the code that is added to a store. A test replaces it.
var guest fs.FS = embeddedGuest

const (
	// guestFile is where the replacements for the given file seem to be.
	guestFile = "zeyrho_simulator.go"
	// guestPackage is the name of the package that instrumented files call, and of its folder in the module.
	guestPackage = "zeyrhosim"
)

// UnsupportedError is the error for a program that needs something that the simulator does not have. That
// is not the program's fault.
type UnsupportedError struct{ What string }

func (l UnsupportedError) Error() string { return "the simulator cannot run your store: " + l.What }

// overlay is the program that the simulator compiles, as far as it differs from the reader's.
type overlay struct {
	files map[string][]byte // keyed by path
	Differences
}

// Differences says where a run may tell nothing about the reader's real program.
type Differences struct {
	EditedFuncs []string // the functions of the given file that the reader has changed, and that are replaced
	NetworkUse  string   // says where the program may use the network, which it cannot here; "" if nowhere
	GoVersion   string   // the version of Go that has compiled it
}

// overlayFor returns the overlay for the program in dir.
func overlayFor(ctx context.Context, dir string) (overlay, error) {
	store, err := readStore(ctx, dir)
	if err != nil {
		return overlay{}, err
	}
	if store.givenFile == nil {
		return overlay{}, UnsupportedError{fmt.Sprintf("there is no %s in %s. It runs programs in Go that began with make scratch", givenFile, dir)}
	}
	o := overlay{files: map[string][]byte{}, Differences: Differences{EditedFuncs: editedFuncsIn(store.givenFile)}}
	if err := store.givenFile.dropReplaced(); err != nil {
		return overlay{}, err
	}
	o.NetworkUse = cmp.Or(store.givenFile.networkUse(), store.networkLibrary) // it may serve only a replaced function

	in := instrumenter{
		guestImportPath: path.Join(store.module.Path, guestPackage),
		goroutineFuncs:  goroutineFuncsIn(store.files),
	}
	for _, f := range store.files {
		if err := f.checkNetwork(); err != nil && f != store.givenFile {
			return overlay{}, err
		}
		o.files[f.path] = in.instrument(f)
	}

	packageDir := filepath.Join(store.module.Dir, guestPackage)
	for name, place := range map[string]string{
		"main":   filepath.Join(filepath.Dir(store.givenFile.path), guestFile),
		"places": filepath.Join(packageDir, "places.go"),
		"random": filepath.Join(packageDir, "random.go"),
		"signal": filepath.Join(packageDir, "signal", "signal.go"),
	} {
		text, err := fs.ReadFile(guest, "guest/"+name+".go.txt")
		if err != nil {
			return overlay{}, err
		}
		o.files[place] = bytes.ReplaceAll(text, []byte("MODULE/"+guestPackage), []byte(in.guestImportPath))
	}
	return o, nil
}

// write puts the files into a folder, and returns the name of the list that go build reads.
func (o overlay) write(folder string) (list string, err error) {
	replace := map[string]string{}
	for i, name := range o.paths() {
		replace[name] = filepath.Join(folder, fmt.Sprint(i, ".go"))
		if err := os.WriteFile(replace[name], o.files[name], 0o644); err != nil {
			return "", err
		}
	}
	list = filepath.Join(folder, "overlay.json")
	text, _ := json.Marshal(map[string]any{"Replace": replace}) // strings always have a JSON form
	return list, os.WriteFile(list, text, 0o644)
}

func (o overlay) paths() []string { return slices.Sorted(maps.Keys(o.files)) }

// restoreNames returns the compiler's output with the reader's names, as seen from dir, for the files that write
// has put into folder.
func (o overlay) restoreNames(output, folder, dir string) string {
	written := regexp.MustCompile(`(?m)^(\s*).*` + regexp.QuoteMeta(filepath.Base(folder)) + `/(\d+)\.go`)
	return written.ReplaceAllStringFunc(output, func(match string) string {
		parts := written.FindStringSubmatch(match)
		i, _ := strconv.Atoi(parts[2])             // they are digits
		name, _ := filepath.Rel(dir, o.paths()[i]) // both are absolute
		return parts[1] + name
	})
}
