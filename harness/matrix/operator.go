//go:build !nohttp

package matrix

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/ports"
	"zeyrho/harness/util/slicesx"
)

// operator runs groups of step 08 by hand, with the shell and with curl. Each group has one node, and
// there are no proxies: the addresses are what is being tried.
type operator struct {
	r          *rig.Run
	a, b, c    *rig.Server
	file       string // the shard map file with a and b
	longerFile string // the map that lists c too
}

func urlOf(n *rig.Server) string { return "http://" + n.Addr }

// newOperator chooses the addresses and writes the maps. It starts nothing.
func newOperator(r *rig.Run) *operator {
	o := &operator{r: r, file: shardMapFile(r)}
	o.a, o.b, o.c = o.newNode("a", 1), o.newNode("b", 1), o.newNode("c", 1)

	a, b, c := mapEntry("a", "", urlOf(o.a)), mapEntry("b", "m", urlOf(o.b)), mapEntry("c", "t", urlOf(o.c))
	o.writeFile("groups.json", groupsMap(a, b))
	o.longerFile = o.writeFile("three-groups.json", groupsMap(a, b, c))

	addFlags(o.a, "-snapshot-every", "1", "-keep", "1", "-segment", "512") // b has only its log
	addFlags(o.c, "-groups", o.longerFile)
	return o
}

// writeFile writes a file into the run's directory and returns its path.
func (o *operator) writeFile(name, text string) string {
	path := filepath.Join(o.r.Dir, name)
	o.r.Must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// newNode sets up a node of a group, without starting it. It keeps its addresses when it is restarted.
func (o *operator) newNode(group string, id int) *rig.Server {
	addr, err := ports.Reserve(o.r.Ctx)
	o.r.Must(err)
	peers, err := ports.Reserve(o.r.Ctx)
	o.r.Must(err)

	s := adapterOf(o.r).newServer(group+"."+rig.NodeName(id), "-id", fmt.Sprint(id), "-peer-listen", peers, "-group", group, "-groups", o.file)
	s.Addr, s.PeerAddr = addr, peers
	return s
}

// start starts the only node of a group and waits until it leads.
func (o *operator) start(n *rig.Server, more ...string) {
	commandOf(n).once = more
	n.Start()
	o.r.Await(n.Name+" leads", func() bool {
		var s nodeStatus
		o.getJSON(n, "/status", &s)
		return s.Role == "leader"
	})
}

func (o *operator) stop(nodes ...*rig.Server) {
	for _, n := range nodes {
		stopsWhenAsked(o.r, "drain", n.Process)
	}
}

// request repeats a request until n accepts it, and returns the body of the answer.
func (o *operator) request(n *rig.Server, method, path, body string) string {
	var a curl.Reply
	err := o.r.Until(fmt.Sprintf("%s accepts %s %s %s", n.Name, method, path, body), func() bool {
		a = o.r.Send(rig.OpTimeout, curl.Request{Method: method, Path: path, Body: body}, n.Addr)
		return a.OK()
	})
	if err != nil {
		o.r.Must(fmt.Errorf("%w; its last answer was %s", err, a))
	}
	return a.Text
}

// getJSON is like request, for a GET whose answer is JSON.
func (o *operator) getJSON(n *rig.Server, path string, into any) {
	o.r.Must(json.Unmarshal([]byte(o.request(n, http.MethodGet, path, "")), into))
}

// eventually waits until look is content, and records under checker whether that happened. If not, it
// quotes what look found last and ends the run, because the rest of the day depends on it.
func (o *operator) eventually(checker, what string, look func() (found string, ok bool)) {
	var found string
	err := o.r.Until(what, func() (ok bool) {
		found, ok = look()
		return ok
	})
	o.r.ExitIfAborted()
	if err != nil {
		o.r.ExpectAwaited(checker, err, "%v; %s", err, found)
		o.r.Must(err)
	}
	o.r.Expect(checker, true, "%s", what)
}

// awaitRedirect waits until n redirects a request for key to owner, and owner answers it.
func (o *operator) awaitRedirect(n *rig.Server, key string, owner *rig.Server) {
	path := "/kv/" + key
	o.eventually("addresses", fmt.Sprintf("%s redirects GET %s to %s, at %s", n.Name, path, owner.Name, owner.Addr), func() (string, bool) {
		a := o.r.Send(rig.OpTimeout, curl.Request{Method: http.MethodGet, Path: path}, n.Addr)
		if a.Err != nil {
			return "the request led to " + a.String(), false
		}
		return fmt.Sprintf("%s answered %s", a.Request.URL.Host, a), a.OK() && a.Request.URL.Host == owner.Addr
	})
}

// awaitKnown waits until n reports that a group has exactly these nodes.
func (o *operator) awaitKnown(n *rig.Server, group string, nodes ...*rig.Server) {
	want := slicesx.Map(nodes, func(one *rig.Server) string { return one.Addr })
	slices.Sort(want)

	o.eventually("addresses", fmt.Sprintf("%s learns that group %s is at %s", n.Name, group, strings.Join(want, " and ")), func() (string, bool) {
		var report struct{ At map[string][]string }
		o.getJSON(n, "/addresses", &report)
		got := slices.Sorted(slices.Values(report.At[group]))
		return fmt.Sprintf("GET /addresses lists %q for that group", strings.Join(got, " and ")), slices.Equal(got, want)
	})
}

func operatorsDay() Scenario {
	return Scenario{
		Name: "operators-day",
		Asks: "An operator sets up two groups, moves their boundary, restores one from a copy, replaces its node and adds a third: does the shell do what it says, are mistakes refused, and does everybody find the new nodes?",
		Cells: []Cell{{
			Column: "08", World: Real, Expect: Pass, StartsNothing: true, Run: operateGroups,
			Checkers: []check.Checker{check.Witness("refusal"), check.Witness("shell"), check.Witness("addresses"), check.Witness("drain")},
		}},
	}
}

// operateGroups does what the documentation of step 08 tells an operator to do, one thing at a time.
func operateGroups(r *rig.Run) {
	o := newOperator(r)
	o.writeBadMaps()
	o.startGroups()
	o.mistype()
	o.moveSplitPoint()
	o.abandonMove()
	o.restoreCopy()
	older := o.copyFirstGroup()
	o.replaceNode()
	o.restartFirstGroup(older)
	o.addGroup()
	o.returnRange()
	o.stop(o.a, o.b, o.c)
}

// shortElectionFlags are flags for a node that is restarted and stays alone: it need not wait long for
// a leader.
var shortElectionFlags = []string{"-election-timeout", "50ms"}

// startGroups starts the groups one after the other. The first must serve while it is alone.
func (o *operator) startGroups() {
	o.start(o.a, "-new")
	o.runShellScript("put alice 1", "ok, version …")
	o.start(o.b, "-new")
	o.runShellScript("begin; put bob 2; put nina 3; put pia 4; put zoe 5; commit", "ok, you see each group …", "…", "…", "…", "…", "ok, version …")
	o.runShellScript("groups", "layout 0", `a  the keys before "m"`, `b  the keys from "m" on`)
	o.awaitRedirect(o.a, "nina", o.b)
	o.awaitRedirect(o.b, "alice", o.a)
}

// mistype asks for help, and types lines that must be refused and change nothing.
func (o *operator) mistype() {
	o.runShellScript("help groups", "groups…", "…show which keys each group has")
	o.runShellScript("help move", "move GROUP KEY [URL,...]", "…make GROUP begin at KEY…", "…", "…", "…", "…add its addresses.")
	o.runShellScript("help rejoin", "rejoin GROUP", "…make GROUP take the shard map…", "…", "…", "…latest directories first.")
	for _, typo := range []struct{ line, says string }{
		{"groups a", "this command takes no arguments; usage: groups"},
		{"move b", "…usage: move GROUP KEY [URL,...]"},
		{"move c t nowhere", `"nowhere" must look like http://HOST:PORT…`},
		{"move b p " + urlOf(o.c), `group "b" is not new…`},
		{"move a c", "…is the first…"},
		{"move c t", "…say where it is…"},
		{"rejoin", "…usage: rejoin GROUP"},
		{"rejoin c", `…there is no "c"`},
	} {
		o.runShellScript(typo.line, "error: "+typo.says)
	}
	refusesRequests(o.r, []badRequest{
		{"DELETE /layout HTTP/1.1\r\nHost: localhost\r\n\r\n", http.StatusMethodNotAllowed},
		{"GET /layout/aside?skip=some HTTP/1.1\r\nHost: localhost\r\n\r\n", http.StatusBadRequest},
		{"GET /layout HTTP/1.1\r\nHost: localhost\r\nGroup: b\r\n\r\n", http.StatusMisdirectedRequest},
	}, o.a.Addr)
	o.runShellScript("rejoin b", `ok, b has the keys from "m" on`) // it has missed nothing
	o.runShellScript("groups", "layout 0", `a  the keys before "m"`, `b  the keys from "m" on`)
}

// moveSplitPoint gives nina to group a.
func (o *operator) moveSplitPoint() {
	o.runShellScript("move b o", `ok, b begins at "o"; keys moved: 1`)
	o.runShellScript("groups", "layout 1", `a  the keys before "o"`, `b  the keys from "o" on`)
	o.awaitRedirect(o.b, "nina", o.a)
	o.runShellScript("get nina", `"3", version …`)
}

// abandonMove begins to give nina back, by hand. The shell must show that move, and finish it before
// it takes bob along too.
func (o *operator) abandonMove() {
	o.request(o.a, http.MethodPost, "/move", `{"move": 2, "do": "plan", "group": "b", "from": "n"}`)
	o.request(o.a, http.MethodPost, "/move", `{"move": 2, "do": "freeze"}`)

	const move = `the keys from "n" up to "o", from a to b`
	o.runShellScript("groups", "layout 1", `a  the keys before "o"`, `b  the keys from "o" on`, "move 2 is unfinished: "+move, "…finishes it…")
	o.runShellScript("move b b", "first finishing move 2: "+move, `ok, b begins at "b"; keys moved: 2`)
	o.awaitRedirect(o.a, "bob", o.b)
}

// restoreCopy starts group b on a copy that is older than the last move. In the copy it still has bob
// and nina, which it has given away since.
func (o *operator) restoreCopy() {
	r, older := o.r, o.b.Dir+"-copy"
	o.stop(o.b)
	o.mistakeDirectory(o.b, "b", "a")
	r.Must(os.CopyFS(older, os.DirFS(o.b.Dir)))
	restore(r, older)
	o.start(o.b, shortElectionFlags...)
	o.runShellScript("move b p; put nina 6", `ok, b begins at "p"; keys moved: 2`, "ok, version …")

	o.stop(o.a, o.b)
	o.b.Dir = older
	o.start(o.b)
	o.expectWaitForA("nina")
	o.start(o.a, shortElectionFlags...)
	o.eventually("shell", "group b, started on a copy from before move 4, logs that it has gone back in time", func() (string, bool) {
		return "it has logged no such warning", strings.Contains(o.b.Process.Stderr(), "has gone back in time")
	})

	layout := []string{"layout 4", `a  the keys before "p"`, `b  the keys from "p" on`}
	o.runShellScript("groups", append(layout, `warning: group "b" has gone back in time: …type "rejoin b"`, `  keys in b: 4; "rejoin b" would quarantine 2`)...)
	o.runShellScript("rejoin b", `ok, b has the keys from "p" on`, fmt.Sprintf("keys quarantined: 2; …curl -L %s/layout/aside …", urlOf(o.b)))
	o.expectKeysSetAside("", "bob nina")
	o.expectKeysSetAside("?skip=1", "nina")
	o.runShellScript("groups", layout...)
	o.runShellScript("get nina", `"6", version …`)
}

// expectWaitForA checks that group b refuses to read and write key, and says that it waits for group a.
func (o *operator) expectWaitForA(key string) {
	for _, method := range []string{http.MethodGet, http.MethodPut} {
		a := o.r.Send(rig.OpTimeout, curl.Request{Method: method, Path: "/kv/" + key}, o.b.Addr)
		o.r.Must(a.Err)
		waits := !a.OK() && strings.Contains(a.Text, `waits for group \"a\"`)
		o.r.Expect("refusal", waits, "group b is a copy, and must wait for group a, which is down; %s %s got %s", method, key, a)
	}
}

// returnRange deletes nina, of whom group b has set a copy aside, and gives her range back to b.
func (o *operator) returnRange() {
	o.runShellScript("delete nina; move b m; get nina", "ok…", `ok, b begins at "m"; keys moved: 0`, "absent…")
	o.expectKeysSetAside("", "bob nina")
}

// expectKeysSetAside checks which keys group b has set aside.
func (o *operator) expectKeysSetAside(query, want string) {
	var report layoutReport
	o.getJSON(o.b, "/layout/aside"+query, &report)
	got := strings.Join(slicesx.Map(report.Items, func(item struct{ Key string }) string { return item.Key }), " ")
	o.r.Expect("shell", got == want, "after the rejoin, GET /layout/aside%s lists the keys %q; expected %q", query, got, want)
}

// replaceNode replaces the only node of group b with one at an address that is in nobody's map. A
// shell that was opened before must follow, and so must group a.
func (o *operator) replaceNode() {
	r, old := o.r, o.b
	shell := adapterOf(r).run.LaunchClient(real.Spec{Name: "open shell", Path: stepProgram(r), Args: o.shellArgs()})
	o.expectReadOfOtherGroup(shell, "before the node of group b is replaced")

	o.b = o.newNode("b", 2)
	addFlags(o.b, "-peers", "1="+old.PeerAddr)
	o.b.Start()
	o.request(old, http.MethodPost, "/members", fmt.Sprintf(`{"id": 2, "peer": %q, "voter": true}`, o.b.PeerAddr))
	o.awaitKnown(o.a, "b", old, o.b)
	o.request(o.b, http.MethodPost, "/promote", "")
	o.request(o.b, http.MethodDelete, "/members/1", "")
	o.stop(old)

	o.awaitRedirect(o.a, "zoe", o.b)
	o.expectReadOfOtherGroup(shell, "after the node of group b was replaced")
	stopsWhenAsked(r, "drain", shell.Process)
}

// copyFirstGroup returns a copy of group a's directory.
func (o *operator) copyFirstGroup() string {
	older := o.a.Dir + "-copy"
	o.stop(o.a)
	o.r.Must(os.CopyFS(older, os.DirFS(o.a.Dir)))
	restore(o.r, older)
	o.start(o.a, shortElectionFlags...)
	return older
}

// restartFirstGroup restarts group a on a copy. Its map and that log are out of date, so b must tell it
// where b is now.
func (o *operator) restartFirstGroup(older string) {
	o.stop(o.a)
	o.a.Dir = older
	o.mistakeDirectory(o.a, "a", "b")
	o.start(o.a, shortElectionFlags...)
	o.awaitRedirect(o.a, "zoe", o.b)
	o.runShellScript("begin; put alice 7; put pia 8; commit", "ok, you see each group …", "…", "…", "ok, version …")
}

// addGroup starts group c with a map that lists it too. The other groups and the shell keep the old
// map.
func (o *operator) addGroup() {
	o.start(o.c, "-new")
	o.request(o.c, http.MethodGet, "/layout", "") // the first request makes it join
	o.awaitKnown(o.a, "c", o.c)

	informed := *o
	informed.file = o.longerFile
	informed.runShellScript("groups", "layout 4", `a  the keys before "p"`, `b  the keys from "p" on`, `c  no keys yet; "move c t" gives it some`)

	o.runShellScript("move c t "+urlOf(o.c), `ok, c begins at "t"; keys moved: 1`)
	o.runShellScript("groups", "layout 5", `a  the keys before "p"`, `b  the keys from "p" up to "t"`, `c  the keys from "t" on`)
	o.awaitRedirect(o.b, "zoe", o.c)
	o.runShellScript("scan", `…alice…"7"…`, `…bob…"2"…`, `…nina…"6"…`, `…pia…"8"…`, `…zoe…"5"…`, "…5…")
}
