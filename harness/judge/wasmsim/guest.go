package wasmsim

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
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

// changes is how the program that the simulator compiles differs from the reader's.
type changes struct {
	files map[string][]byte // keyed by path
	Differences
}

// Differences says where a run may tell nothing about the reader's real program.
type Differences struct {
	EditedFuncs []string // the functions of the given file that the reader has changed, and that are replaced
	NetworkUse  string   // says where the program may use the network, which it cannot here; "" if nowhere
	GoVersion   string   // the version of Go that has compiled it
}

// changesFor returns the changes for the program in dir.
func changesFor(ctx context.Context, dir string) (changes, error) {
	store, err := readStore(ctx, dir)
	if err != nil {
		return changes{}, err
	}
	if store.givenFile == nil {
		return changes{}, UnsupportedError{fmt.Sprintf("there is no %s in %s. It runs programs in Go that began with make scratch", givenFile, dir)}
	}
	o := changes{files: map[string][]byte{}, EditedFuncs: editedFuncsIn(store.givenFile)}
	if err := store.givenFile.dropReplaced(); err != nil {
		return changes{}, err
	}
	o.NetworkUse = cmp.Or(store.givenFile.networkUse(), store.networkLibrary) // it may serve only a replaced function

	in := instrumenter{
		guestImportPath: path.Join(store.module.Path, guestPackage),
		goroutineFuncs:  goroutineFuncsIn(store.files),
	}
	for _, f := range store.files {
		if use := f.networkUse(); use != "" && f != store.givenFile {
			return changes{}, UnsupportedError{use + ". " + OnlyRPCReason}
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
			return changes{}, err
		}
		o.files[place] = bytes.ReplaceAll(text, []byte("MODULE/"+guestPackage), []byte(in.guestImportPath))
	}
	return o, nil
}

// copies is the folder below which each changed file lies, under its whole path.
const copies = "changed-for-the-simulator"

// restoreNames returns the compiler's output with the reader's names, as seen from dir, for the files in copies.
func restoreNames(output, dir string) string {
	written := regexp.MustCompile(`(?m)^(\s*).*` + copies + `(/.*?\.go):`)
	return written.ReplaceAllStringFunc(output, func(match string) string {
		parts := written.FindStringSubmatch(match)
		name, _ := filepath.Rel(dir, parts[2]) // both are absolute
		return parts[1] + name + ":"
	})
}
