package tool

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	goimports "golang.org/x/tools/imports"

	"zeyrho/harness/exercise"
	"zeyrho/harness/zoo"
)

// Work that was written for an earlier commit also holds that commit's given code, which we may have corrected since.
// Today's tests would blame the student for it. So only what she wrote is transplanted into today's code.
// The unit is a declaration, because we may have moved it to another file or rewritten our own answer.

// gradeTree holds our last commit, with the work that is being judged.
const gradeTree = ".build/grade"

// declaration is a function, or a declaration of types, variables or constants.
type declaration struct {
	file       string
	start, end int // offsets in the file
	line       int
	text       string
	names      []string // each with its folder, as in "steps/01-map/kv Map.Apply"
}

// code is the Go files below a folder, apart from tests, at some version.
type code struct {
	files        map[string]string
	declarations []declaration
	texts        map[string]string // by name; with build constraints, several declarations may share one
}

// readCode calls change, which changes gradeTree, and reads the code below dir. It then undoes the change.
func readCode(dir string, change func() error) (c code, err error) {
	defer func() { _, _ = sh(`git -C "$1" reset --quiet --hard`, gradeTree) }()
	if err := restore("HEAD", dir); err != nil {
		return code{}, err
	}
	if err := change(); err != nil {
		return code{}, err
	}
	files, err := sh(`git -C "$1" ls-files -- "$2/*.go"`, gradeTree, dir)
	if err != nil {
		return code{}, err
	}
	c = code{files: map[string]string{}, texts: map[string]string{}}
	for _, file := range lines(files) {
		if strings.HasSuffix(file, "_test.go") { // some versions of git ls-files list nothing if asked to exclude these
			continue
		}
		if err := c.add(file); err != nil {
			return code{}, err
		}
	}
	return c, nil
}

func (c *code) add(file string) error {
	text, err := os.ReadFile(filepath.Join(gradeTree, file))
	if err != nil {
		return err
	}
	positions := token.NewFileSet()
	parsed, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	c.files[file] = string(text)
	for _, node := range parsed.Decls {
		start, end := positions.Position(node.Pos()), positions.Position(node.End())
		d := declaration{file: file, start: start.Offset, end: end.Offset, line: start.Line, text: string(text[start.Offset:end.Offset])}
		for _, name := range namesOf(node) {
			if name == "_" || name == "init" { // a package may have any number of these
				name += strings.Join(words(d.text), " ")
			}
			name = filepath.Dir(file) + " " + name
			d.names = append(d.names, name)
			c.texts[name] += d.text
		}
		if d.names != nil {
			c.declarations = append(c.declarations, d)
		}
	}
	return nil
}

// namesOf returns the names that node declares. An import declares none.
func namesOf(node ast.Decl) (names []string) {
	switch node := node.(type) {
	case *ast.FuncDecl:
		names = append(names, zoo.NameOf(node))
	case *ast.GenDecl:
		for _, spec := range node.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	return names
}

// differ reports whether a and b declare name differently. Comments do not count.
func differ(a, b code, name string) bool {
	return !slices.Equal(words(a.texts[name]), words(b.texts[name]))
}

// transplant holds the four versions of the code that decide whose each declaration is.
type transplant struct {
	base    code // ours, when the student began
	theirs  code
	ours    code // today's
	starter code // today's, when the exercise is begun
	isLong  bool // the exercise asks for whole files
}

// newTransplant reads the code below dir, for fetched work that was written for the commit base.
func newTransplant(e exercise.Exercise, base, dir string) (t transplant, err error) {
	t.isLong = e.Writes != nil
	for version, change := range map[*code]func() error{
		&t.base:    func() error { return restore(base, dir) },
		&t.theirs:  func() error { return restore("FETCH_HEAD", dir) },
		&t.ours:    func() error { return nil },
		&t.starter: func() error { return e.Write(gradeTree) },
	} {
		if *version, err = readCode(dir, change); err != nil {
			return transplant{}, err
		}
	}
	return t, nil
}

// isAsked reports whether the exercise asks for name. Our version of it must never stand in for the student's.
func (t transplant) isAsked(name string) bool { return differ(t.ours, t.starter, name) }

// isTheirs reports whether the student's version of name replaces ours. If she has none, ours is removed.
func (t transplant) isTheirs(name string) bool {
	isUnusedHelper := t.theirs.texts[name] == "" && !t.isLong // she has removed it, but today's code may need it
	hasChanged := differ(t.theirs, t.base, name) && !isUnusedHelper
	return (hasChanged || t.isAsked(name)) && differ(t.theirs, t.ours, name)
}

// taken returns the student's declarations that are transplanted: those that she wrote, and the given ones that
// they use and that we have since removed.
func (t transplant) taken() (taken []declaration) {
	used := map[string]bool{}
	isLostButUsed := func(name string) bool {
		last := name[strings.LastIndexAny(name, " .")+1:]
		return t.ours.texts[name] == "" && used[token.IDENT.String()+last]
	}
	for before := -1; before < len(taken); {
		before, taken = len(taken), nil
		for _, d := range t.theirs.declarations {
			if !slices.ContainsFunc(d.names, t.isTheirs) && !slices.ContainsFunc(d.names, isLostButUsed) {
				continue
			}
			taken = append(taken, d)
			for _, word := range words(d.text) {
				used[word] = true
			}
		}
	}
	return taken
}

// write removes our versions of the student's declarations from gradeTree, and adds hers in files of their own.
func (t transplant) write() error {
	theirs := map[string]string{} // the declarations, by file
	var takenNames []string
	for _, d := range t.taken() {
		theirs[d.file] += fmt.Sprintf("\n//line %s:%d:1\n%s\n", filepath.Base(d.file), d.line, t.withOurChanges(d))
		takenNames = append(takenNames, d.names...)
	}
	isReplaced := func(name string) bool { return t.isTheirs(name) || slices.Contains(takenNames, name) }

	files := map[string]string{}
	for _, d := range slices.Backward(t.ours.declarations) {
		if slices.ContainsFunc(d.names, isReplaced) {
			text, isBegun := files[d.file]
			if !isBegun {
				text = t.ours.files[d.file]
			}
			files[d.file] = text[:d.start] + text[d.end:]
		}
	}
	for file, declarations := range theirs {
		first := slices.IndexFunc(t.theirs.declarations, func(d declaration) bool { return d.file == file })
		head := t.theirs.files[file][:t.theirs.declarations[first].start]
		files[filepath.Join(filepath.Dir(file), "student-"+filepath.Base(file))] = head + declarations
	}

	for _, file := range slices.Sorted(maps.Keys(files)) {
		if err := writeGo(file, files[file]); err != nil {
			return err
		}
	}
	return nil
}

// withOurChanges returns the text of a student's declaration. If it is given code that both of us have changed, it has
// both changes. If those conflict, a type gets the fields of both, and anything else is the student's.
func (t transplant) withOurChanges(d declaration) string {
	name := d.names[0]
	isShared := t.base.texts[name] != "" && t.ours.texts[name] != "" && t.theirs.texts[name] == d.text
	if !isShared || slices.ContainsFunc(d.names, t.isAsked) {
		return d.text
	}
	onConflict := "--quiet"
	if strings.HasPrefix(d.text, "type ") {
		onConflict = "--union"
	}
	merged, err := sh(`cd .build
		printf '%s\n' "$1" >merge-theirs; printf '%s\n' "$2" >merge-base; printf '%s\n' "$3" >merge-ours
		git merge-file --stdout "$4" merge-theirs merge-base merge-ours`, d.text, t.base.texts[name], t.ours.texts[name], onConflict)
	if err != nil {
		return d.text
	}
	return merged
}

// writeGo writes a file of gradeTree, with just the imports that it needs, and adds it to the index.
func writeGo(file, text string) error {
	path := filepath.Join(gradeTree, file)
	fixed, err := goimports.Process(path, []byte(text), nil)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(path, fixed, 0o644); err != nil {
		return err
	}
	_, err = sh(`git -C "$1" add --force -- "$2"`, gradeTree, file)
	return err
}
