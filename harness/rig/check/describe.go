package check

import (
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// formatInstant prints an instant of a run: seconds, to the microsecond where it matters.
func formatInstant(ns int64) string {
	s := fmt.Sprintf("%.6f", time.Duration(ns).Seconds())
	micro := len(s) - 3
	return s[:micro] + strings.TrimRight(s[micro:], "0") + "s"
}

// quote prints a key or value, and only the beginning of a long one.
func quote(s string) string { return describe.QuoteStart(s, 40, 40) }

// describeValue prints what a reader saw.
func describeValue(value string, version uint64) string {
	return fmt.Sprintf("%s (version %d)", quote(value), version)
}

// describeReply says in one clause what a client was told and when:
// client 3 read "7" (version 12) from "x" at 1.203s.
func describeReply(op *history.Op) string {
	who, key, when := fmt.Sprintf("client %d", op.Client), quote(op.Key), formatInstant(op.Return)
	switch {
	case op.Outcome != history.OK:
		return fmt.Sprintf("%s sent %s at %s (outcome unknown)", who, describeRequest(op), formatInstant(op.Call))
	case op.Kind == history.Scan:
		if op.After != "" {
			key += " after " + quote(op.After)
		}
		if op.Limit > 0 {
			key += fmt.Sprintf(" with limit %d", op.Limit)
		}
		return fmt.Sprintf("%s scanned %s at %s", who, key, when)
	case op.Kind == history.Get && op.Status == history.Absent:
		return fmt.Sprintf("%s found %s absent at %s", who, key, when)
	case op.Kind == history.Get:
		return fmt.Sprintf("%s read %s from %s at %s", who, describeValue(op.Value, op.Version), key, when)
	case op.Status == history.Conflict && op.Version == 0:
		return fmt.Sprintf("%s was told at %s that %s failed with a conflict (the key is absent)", who, when, describeRequest(op))
	case op.Status == history.Conflict:
		return fmt.Sprintf("%s was told at %s that %s failed with a conflict (the key is at version %d)", who, when, describeRequest(op), op.Version)
	case op.Status == history.Absent:
		return fmt.Sprintf("%s was told at %s that there was no %s to delete", who, when, key)
	}
	return fmt.Sprintf("%s was told at %s that %s succeeded (version %d)", who, when, describeRequest(op), op.Version)
}

// describeSendTime says when a request began. A verdict must say so if it holds an earlier reply against op:
// an operation that ended after that reply, but began before it, may be ordered first.
func describeSendTime(op *history.Op) string {
	return "in a request sent at " + formatInstant(op.Call)
}

// describeRequest describes a request: its put of "8" to "x" if at version 12.
func describeRequest(op *history.Op) string {
	s := fmt.Sprintf("its %s of %s", op.Kind, quote(op.Key))
	if op.Kind == history.Put {
		s = fmt.Sprintf("its put of %s to %s", quote(op.Value), quote(op.Key))
	}
	switch {
	case op.If == nil:
		return s
	case *op.If == 0:
		return s + " if absent"
	}
	return fmt.Sprintf("%s if at version %d", s, *op.If)
}

// describeEarlierReply says what the client of an earlier operation knew from then on:
// client 1 had been told at 1.100s that "8" was written (version 13).
func describeEarlierReply(op *history.Op) string {
	who := fmt.Sprintf("client %d", op.Client)
	switch {
	case op.Status == history.Conflict:
		return fmt.Sprintf("%s had been told at %s that the key was at version %d", who, formatInstant(op.Return), op.Version)
	case op.Kind == history.Get && op.Status == history.Absent:
		return fmt.Sprintf("%s had found it absent at %s", who, formatInstant(op.Return))
	case op.Kind == history.Get:
		return fmt.Sprintf("%s had read %s at %s", who, describeValue(op.Value, op.Version), formatInstant(op.Return))
	case op.Kind == history.Delete:
		return fmt.Sprintf("%s had been told at %s that it was deleted (version %d)", who, formatInstant(op.Return), op.Version)
	}
	return fmt.Sprintf("%s had been told at %s that %s was written (version %d)", who, formatInstant(op.Return), quote(op.Value), op.Version)
}
