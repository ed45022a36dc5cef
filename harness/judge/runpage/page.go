// Package runpage renders a recorded run as HTML.
//
// Write makes one HTML page of a history and of what the checkers say about it:
// a space-time diagram with a lane for each node. If the run is a script or a conversation, a
// sequence diagram of its steps comes first. The page is self-contained and needs no network.
package runpage

import (
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/slicesx"
)

//go:embed assets
var assets embed.FS

// asset returns a file that is built into this program.
func asset(name string) string {
	text, err := assets.ReadFile("assets/" + name)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// scripts are the parts of the page's script. Each comes after the parts it needs.
var scripts = []string{"model.js", "layout.js", "paint.js", "panel.js", "main.js"}

// Options hold what the history itself does not say.
type Options struct {
	Question   string // what the scenario asks
	Expected   string // why the run was meant to fail, if it was
	Back, Next Link   // the run's chapter and the next run
}

// Link leads to another page. A link without a URL is left out.
type Link struct{ Text, URL string }

// view is what the template shows.
type view struct {
	history.Header
	Options
	Verdict      *verdict // nil unless the judge has given one
	Findings     []finding
	Consequences []finding // the violations that the verdict or a broken rule explains; they are folded
	Passed       []string  // the checkers that had nothing to say
	Sequence     *sequence // nil unless the run has steps
	Narrative    []line
	More         int // number of narrative lines left out
	Counts       string
	Yours        bool                  // the run is of a reader's own store
	Printed      *nodeoutput.Traceback // its first traceback, if it printed one
	Style        template.CSS
	Script       template.HTML
	Data         template.HTML
}

// finding is a checker's finding that has something to say, with the operations that show it.
type finding struct {
	check.Finding
	Ops  []shownOp
	Rest int  // number of operations left out of Ops
	Big  bool // shown in full: the judge has given no verdict, and it is the worst finding, or a violation that no broken rule explains
}

// Heading returns the checker's name for people.
func (f finding) Heading() string { return heading(f.Checker) }

// Mark returns a symbol for the verdict, to go with its word and its colour.
func (f finding) Mark() string {
	return map[check.Verdict]string{check.Pass: "✓", check.Violation: "✗"}[f.Verdict]
}

// shownOp is an operation that a finding names. Number counts from 1 across
// all findings.
type shownOp struct {
	Number, ID int
	At         string
	Words      string
}

// Write writes a page about h and what the checkers found in it.
func Write(w io.Writer, h *history.History, findings []check.Finding, o Options) error {
	if err := history.Validate(*h); err != nil {
		return fmt.Errorf("page: %w", err)
	}
	v, err := newView(h, findings, o)
	if err != nil {
		return fmt.Errorf("page: %w", err)
	}
	if err := template.Must(template.New("page").Parse(asset("page.html"))).Execute(w, v); err != nil {
		return fmt.Errorf("page: %w", err)
	}
	return nil
}

func newView(h *history.History, findings []check.Finding, o Options) (*view, error) {
	m := newModel(h, findings)
	o.Question, o.Expected = rounded(o.Question), rounded(o.Expected)
	v := &view{Header: h.Header, Options: o, Verdict: m.verdict, Passed: passed(m.found), Sequence: m.sequence(), Counts: m.counts()}
	for _, f := range m.findings() {
		switch {
		case m.verdict.restsOn(f.Finding) && v.Verdict.Finding.Checker == "":
			v.Verdict.Finding = f
		case f.Verdict == check.Violation && !f.Big:
			v.Consequences = append(v.Consequences, f)
		default:
			v.Findings = append(v.Findings, f)
		}
	}
	v.Narrative, v.More = m.narrative()
	v.Yours = m.yours()
	if tb, found := nodeoutput.FirstTraceback(*h); found {
		v.Printed = &tb
	}
	v.Style, v.Script = template.CSS(asset("style.css")), script()
	data, err := json.Marshal(m.data()) // it escapes anything that could end the element
	v.Data = template.HTML(`<script type="application/json" id="data">` + string(data) + "\n</script>")
	return v, err
}

// script joins the parts of the page's script.
func script() template.HTML {
	parts := strings.Join(slicesx.Map(scripts, asset), "")
	return template.HTML("<script>\n\"use strict\";\n(() => {\n" + parts + "})();\n</script>")
}

// passed lists the checkers that passed and have nothing else to say.
func passed(findings []check.Finding) (names []string) {
	for _, f := range findings {
		saysMore := func(g check.Finding) bool {
			return g.Checker == f.Checker && (g.Verdict != check.Pass || g.Reason != "")
		}
		if name := heading(f.Checker); !slices.ContainsFunc(findings, saysMore) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
