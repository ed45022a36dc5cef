package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/site/play"
	"zeyrho/harness/zoo"
	"zeyrho/steps/support/saved"
)

// source is the argument of a code directive:
//
//	path                                  the whole file
//	path Name Type.Method …               these declarations, in this order
//	path … nodoc                          without the comments above them
//	path [Name] lines "text" .. "text"    from the line with one text to the next with the other
//	path Name … keep ["a .. b", "c"]      without the comments, and cut as play.Cut says
var source = regexp.MustCompile(`^(\S+)((?: \S+)*?)( nodoc)?(?: lines "(.+)" \.\. "(.+)"| keep (\[.*\]))?$`)

// code returns what a code directive names.
func code(root, arg string) ([]string, error) {
	m := source.FindStringSubmatch(arg)
	if m == nil {
		return nil, fmt.Errorf(`%q: want FILE [NAME ...] [nodoc] [lines "text of the first" .. "text of the last"]`, arg)
	}
	src, err := saved.ReadFile(filepath.Join(root, filepath.FromSlash(m[1])))
	if err != nil {
		return nil, err
	}
	text := string(src)
	if names := strings.Fields(m[2]); len(names) > 0 {
		if text, err = declarations(m[1], text, names, m[3] == "" && m[6] == ""); err != nil {
			return nil, err
		}
	}
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	switch {
	case m[4] != "":
		return play.Excerpt(lines, m[4]+" .. "+m[5])
	case m[6] != "":
		var parts []string
		if err := json.Unmarshal([]byte(m[6]), &parts); err != nil {
			return nil, fmt.Errorf(`keep takes a list of texts, as in ["first .. last", "one line"]: %w`, err)
		}
		return play.Cut(lines, parts)
	}
	return lines, nil
}

// declarations returns the source text of the named declarations, with a blank
// line between them.
func declarations(path, src string, names []string, withDoc bool) (string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, src, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	var out []string
	for _, name := range names {
		i := slices.IndexFunc(file.Decls, func(d ast.Decl) bool {
			declared, _ := declares(d)
			return slices.Contains(declared, name)
		})
		if i < 0 {
			return "", fmt.Errorf("%s does not declare %s", path, name)
		}
		from, to := file.Decls[i].Pos()-1, file.Decls[i].End()-1 // positions count from 1
		if _, doc := declares(file.Decls[i]); withDoc && doc != nil {
			from = doc.Pos() - 1
		}
		comment, _, _ := strings.Cut(src[to:], "\n") // a trailing comment, if any
		out = append(out, src[from:to]+comment)
	}
	return strings.Join(out, "\n\n"), nil
}

// declares returns the names that d declares, and the comment above it. A declaration of several
// types, constants or variables is shown whole.
func declares(d ast.Decl) (names []string, doc *ast.CommentGroup) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		return []string{zoo.NameOf(d)}, d.Doc
	case *ast.GenDecl:
		for _, s := range d.Specs {
			switch s := s.(type) {
			case *ast.TypeSpec:
				names = append(names, s.Name.Name)
			case *ast.ValueSpec:
				for _, n := range s.Names {
					names = append(names, n.Name)
				}
			}
		}
		return names, d.Doc
	}
	return nil, nil
}
