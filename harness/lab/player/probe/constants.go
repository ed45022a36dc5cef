package probe

import "go/types"

// constants holds the names that a type's values have in the code, by the text that the reporter writes.
type constants map[string]string

// constantsOf returns the constants of a named number, unless it can print itself.
func constantsOf(t types.Type) constants {
	named, ok := t.(*types.Named)
	if !ok || named.Obj().Pkg() == nil || hasMethod(t, "String") {
		return nil
	}
	if basic, ok := t.Underlying().(*types.Basic); !ok || basic.Info()&types.IsInteger == 0 {
		return nil
	}

	all, scope := constants{}, named.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && types.Identical(c.Type(), t) {
			all[c.Val().String()] = name
		}
	}
	return all
}

// hasMethod reports whether a copy of a value of type t has an exported method.
func hasMethod(t types.Type, name string) bool { return types.NewMethodSet(t).Lookup(nil, name) != nil }
