package scenario

import (
	"fmt"
	"net/http"
	"os"
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/real"
)

func operatorsDay() Scenario {
	return Scenario{
		Name:     "operators-day",
		Question: "An operator sets up two groups, moves their border, restores one from a copy, replaces its node and adds a third: does the shell do what it says, are mistakes refused, and does everybody find the new nodes?",
		Cells: []Cell{{
			Column: "08", World: Real, Expect: Pass, Bare: true, startsNothing: true, Run: operateGroups,
			Checkers: []check.Checker{check.Witness("refusal"), check.Witness("shell"), check.Witness("addresses"), check.Witness("drain")},
		}},
	}
}

// operateGroups does what the documentation of step 08 tells an operator to do, one thing at a time.
func operateGroups(r *Run) {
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
	o.runShellScript("help rejoin", "rejoin GROUP", "…make GROUP take the layout…", "…", "…", "…latest directories first.")
	for _, typo := range []struct{ line, says string }{
		{"groups a", "it takes no arguments; usage: groups"},
		{"move b", "…usage: move GROUP KEY [URL,...]"},
		{"move c t nowhere", `"nowhere" must look like http://HOST:PORT…`},
		{"move b p " + o.c.url(), `group "b" is not new…`},
		{"move a c", "…is the first…"},
		{"move c t", "…say where it is…"},
		{"rejoin", "…usage: rejoin GROUP"},
		{"rejoin c", `…there is no "c"`},
	} {
		o.runShellScript(typo.line, "error: "+typo.says)
	}
	o.r.refusesRequests([]badRequest{
		{"DELETE /layout HTTP/1.1\r\nHost: h\r\n\r\n", http.StatusMethodNotAllowed},
		{"GET /layout/aside?skip=some HTTP/1.1\r\nHost: h\r\n\r\n", http.StatusBadRequest},
		{"GET /layout HTTP/1.1\r\nHost: h\r\nGroup: b\r\n\r\n", http.StatusMisdirectedRequest},
	}, o.a.addr)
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
	r, older := o.r, o.b.dir+"-copy"
	o.stop(o.b)
	o.mistakeDirectory(o.b, "a")
	r.must(os.CopyFS(older, os.DirFS(o.b.dir)))
	o.start(o.b, shortElectionFlags...)
	o.runShellScript("move b p; put nina 6", `ok, b begins at "p"; keys moved: 2`, "ok, version …")

	o.stop(o.b)
	o.b.dir = older
	o.start(o.b)
	o.eventually("shell", "group b, started on a copy from before move 4, logs that it has gone back in time", func() (string, bool) {
		return "it has logged no such warning", strings.Contains(o.b.server.Stderr(), "has gone back in time")
	})

	layout := []string{"layout 4", `a  the keys before "p"`, `b  the keys from "p" on`}
	o.runShellScript("groups", append(layout, `warning: group "b" has gone back in time: …type "rejoin b"`, `  keys in b: 4; "rejoin b" would set aside 2`)...)
	o.runShellScript("rejoin b", `ok, b has the keys from "p" on`, fmt.Sprintf("keys set aside: 2; …curl -L %s/layout/aside …", o.b.url()))
	o.expectKeysSetAside("", "bob nina")
	o.expectKeysSetAside("?skip=1", "nina")
	o.runShellScript("groups", layout...)
	o.runShellScript("get nina", `"6", version …`)
}

// expectKeysSetAside checks which keys group b has set aside.
func (o *operator) expectKeysSetAside(query, want string) {
	var report layoutReport
	o.getJSON(o.b, "/layout/aside"+query, &report)
	var keys []string
	for _, item := range report.Items {
		keys = append(keys, item.Key)
	}
	got := strings.Join(keys, " ")
	o.r.expect("shell", got == want, "after the rejoin, GET /layout/aside%s lists the keys %q; expected %q", query, got, want)
}

// replaceNode replaces the only node of group b with one at an address that is in nobody's map. A
// shell that was opened before must follow, and so must group a.
func (o *operator) replaceNode() {
	r, old := o.r, o.b
	shell := r.launchClient(real.Spec{Name: "open shell", Path: r.program(), Args: o.shellArgs()})
	o.expectReadOfOtherGroup(shell, "before the node of group b is replaced")

	o.b = o.newNode("b", 2)
	o.b.flags = append(o.b.flags, "-peers", "1="+old.peerAddr)
	o.b.launchAndWait(o.b.addr)
	o.request(old, http.MethodPost, "/members", fmt.Sprintf(`{"id": 2, "peer": %q, "voter": true}`, o.b.peerAddr))
	o.awaitKnown(o.a, "b", old, o.b)
	o.request(o.b, http.MethodPost, "/promote", "")
	o.request(o.b, http.MethodDelete, "/members/1", "")
	o.stop(old)

	o.awaitRedirect(o.a, "zoe", o.b)
	o.expectReadOfOtherGroup(shell, "after the node of group b was replaced")
	r.stopsWhenAsked("drain", shell.Process)
}

// copyFirstGroup returns a copy of group a's directory.
func (o *operator) copyFirstGroup() string {
	older := o.a.dir + "-copy"
	o.stop(o.a)
	o.r.must(os.CopyFS(older, os.DirFS(o.a.dir)))
	o.start(o.a, shortElectionFlags...)
	return older
}

// restartFirstGroup restarts group a on a copy. Its map and that log are out of date, so b must tell it
// where b is now.
func (o *operator) restartFirstGroup(older string) {
	o.stop(o.a)
	o.a.dir = older
	o.mistakeDirectory(o.a, "b")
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

	o.runShellScript("move c t "+o.c.url(), `ok, c begins at "t"; keys moved: 1`)
	o.runShellScript("groups", "layout 5", `a  the keys before "p"`, `b  the keys from "p" up to "t"`, `c  the keys from "t" on`)
	o.awaitRedirect(o.b, "zoe", o.c)
	o.runShellScript("scan", `…alice…"7"…`, `…bob…"2"…`, `…nina…"6"…`, `…pia…"8"…`, `…zoe…"5"…`, "…5…")
}
