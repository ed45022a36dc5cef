//go:build !nohttp

package matrix

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/describe"
)

// writeBadMaps starts a node on maps of partitions that have one mistake each. It must refuse to
// start, and say in which group and field the mistake is.
func (o *operator) writeBadMaps() {
	a, b := urlOf(o.a), urlOf(o.b)
	second := func(name, from, at string) string { return groupsMap(mapEntry("a", "", a), mapEntry(name, from, at)) }

	for _, bad := range []struct{ text, says string }{
		{"[]", "at least one group"},
		{`[{"name": "a", "form": ""}]`, "form"},
		{groupsMap(mapEntry("b", "", b)), `there is no "a"`},
		{groupsMap(mapEntry("a", "c", a)), `group 1, "a": "from": it is "c", but the first group must begin at ""`},
		{second("b", "", b), `group 2, "b": "from": "" must come after`},
		{second("", "m", b), `group 2, "": "name": it has 0 bytes`},
		{second("b/c", "m", b), `group 2, "b/c": "name": it must be printable, without slashes`},
		{second("A", "m", b), `group 2, "A": "name": group 1 is called "a" already`},
		{second("b", "m", o.b.Addr), "must look like http://HOST:PORT"},
		{second("b", "m", b+"/kv"), "no user, path or query"},
		{second("b", "m", "http://127.0.0.1:70000"), "between 1 and 65535"},
		{second("b", "m", strings.Replace(b, "127.0.0.1", "127.0..1", 1)), "the name or the IP address of one machine"},
		{second("b", "m", strings.Replace(a, "127.0.0.1", "LocalHost", 1)), `where group "a" has a node already`},
	} {
		o.refusesMap(o.writeFile("bad.json", bad.text), bad.text, bad.says)
	}
	o.refusesMap(filepath.Join(o.r.Dir, "missing.json"), "a file that does not exist", "missing.json")
}

// refusesMap starts a node of group a on the map in file, which what describes.
func (o *operator) refusesMap(file, what, says string) {
	o.r.ExitIfAborted()
	said, status, err := runToEnd(o.r, "", "-serve", "-new", "-listen", o.a.Addr, "-dir", filepath.Join(o.r.Dir, "unused"), "-group", "a", "-groups", file)
	o.r.ExpectResult("refusal", errors.Join(err, errors.New(said)), status == 1 && strings.Contains(said, says),
		"a node whose map is %s must exit with status 1 and say %q; it said %q, and its status was %d%s", what, says, said, status, describe.ErrorSuffix(err))
}

// mistakeDirectory starts a node of the other group on the directory of n, which is in group own and not running.
func (o *operator) mistakeDirectory(n *rig.Server, own, other string) {
	says := fmt.Sprintf("it has the data of group %q, not of group %q", own, other)
	refusesToStart(o.r, 1, says, append(args(n, n.Addr, n.Dir), "-group", other)...)
}
