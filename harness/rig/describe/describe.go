// Package describe puts operations into words.
//
// The pages, the simulator's narratives and the explorer's narratives all use these words. Checkers give
// their reasons in whole sentences, which are in package check.
package describe

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"zeyrho/harness/rig/history"
)

// most is how many bytes of a long key or value are shown.
const most = 36

// Quote formats a key or a value, in quotes unless it is plain. A long one is cut short.
func Quote(s string) string {
	long := ""
	if len(s) > most {
		long = fmt.Sprintf("… (%d bytes)", len(s))
		s = strings.ToValidUTF8(s[:most], "")
	}
	plain := s != "" && utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool {
		return r == '"' || r == '=' || unicode.IsSpace(r) || !unicode.IsPrint(r)
	})
	if plain {
		return s + long
	}
	return strconv.Quote(s) + long
}

// Request describes what an operation asked for.
func Request(op history.Op) string {
	s := string(op.Kind) + " " + Quote(op.Key)
	switch {
	case op.Kind == history.Put:
		s += " = " + Quote(op.Value)
	case op.Kind == history.Txn:
		s = txnRequest(op)
	case op.Kind == history.Scan && op.After != "":
		s += " after " + Quote(op.After)
	}
	if op.Level != "" {
		s += " (" + op.Level + ")"
	}
	switch {
	case op.If == nil:
	case *op.If == 0:
		s += " if absent"
	default:
		s += fmt.Sprintf(" if at version %d", *op.If)
	}
	return s
}

func txnRequest(op history.Op) string {
	writes := "writes " + Items(op.Writes, false)
	if len(op.Conditions) == 0 {
		return "txn that reads " + Items(op.Items, op.More) + " and " + writes
	}
	s := "txn that " + writes + ", if "
	for i, c := range op.Conditions {
		const mostConditions = 6
		if i == mostConditions {
			return s + " …"
		}
		if i > 0 {
			s += " and "
		}
		if c.Version == 0 {
			s += Quote(c.Key) + " is absent"
		} else {
			s += fmt.Sprintf("%s is at version %d", Quote(c.Key), c.Version)
		}
	}
	return s
}

// Answer describes the answer to an operation.
func Answer(op history.Op) string {
	switch {
	case op.Outcome == history.Fail:
		return "refused: " + op.Error
	case op.Outcome == history.Unknown:
		return "unknown, may have happened: " + op.Error
	case op.Status == history.Absent:
		return "absent"
	case op.Status == history.Conflict && op.Kind == history.Txn:
		return "conflict, nothing was written"
	case op.Status == history.Conflict:
		return fmt.Sprintf("conflict, the key is at version %d", op.Version)
	case op.AcrossGroups:
		return "committed"
	case op.Kind == history.Scan:
		return Items(op.Items, op.More)
	case op.Kind == history.Get:
		return fmt.Sprintf("%s, version %d", Quote(op.Value), op.Version)
	}
	return fmt.Sprintf("ok, version %d", op.Version)
}

// Who names the node of an event, or both ends of a message.
func Who(e history.Event) string {
	if e.Kind == history.Message {
		return e.Node + " → " + e.To
	}
	return e.Node
}

// Op describes an operation and its answer.
func Op(op history.Op) string {
	s := Request(op) + " → " + Answer(op)
	if op.Node != "" {
		s += ", served by " + op.Node
	}
	return s
}

// Items lists as many keys, values and versions as fit on a line. If more is set, it adds that the
// list is not complete.
func Items(items []history.Item, more bool) string {
	s := Plural(len(items), "key")
	if more {
		s += ", and there are more"
	}
	for i, it := range items {
		if len(s) > 2*most {
			return s + " …"
		}
		sep := ", "
		if i == 0 {
			sep = ": "
		}
		if it.Deleted {
			s += sep + "delete " + Quote(it.Key)
			continue
		}
		s += fmt.Sprintf("%s%s=%s", sep, Quote(it.Key), Quote(it.Value))
		if it.Version > 0 {
			s += fmt.Sprintf("@%d", it.Version)
		}
	}
	return s
}
