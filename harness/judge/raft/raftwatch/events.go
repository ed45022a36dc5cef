package raftwatch

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// In the event for a request or a reply, Term is its term. The Code of a request is its Kind, or
// Heartbeat. The Code of a reply is one of the others.
const (
	Heartbeat = "heartbeat" // an AppendEntries without entries

	Granted    = "granted"     // a vote
	PreGranted = "pre-granted" // a pre-vote, which binds nobody
	Denied     = "denied"
	Accepted   = "accepted" // a leader's message
	Rejected   = "rejected"
	Replied    = "replied" // a message that is not Raft's
	Failed     = "failed"  // an HTTP error, which the event's text names
)

// IsReply reports whether a Message event is a reply.
func IsReply(e history.Event) bool {
	return slices.Contains([]string{Granted, PreGranted, Denied, Accepted, Rejected, Replied, Failed}, e.Code)
}

func (c *Call) requestEvent() history.Event {
	e := history.Event{Kind: history.Message, Node: NodeName(c.From), To: NodeName(c.To), Text: c.String(), Code: string(c.Kind), Term: termText(c.Term)}
	if c.Kind == AppendEntries && len(c.Entries) == 0 {
		e.Code = Heartbeat
	}
	return e
}

func (c *Call) replyEvent() history.Event {
	text, code := c.reply.classify(c.Message)
	return history.Event{Kind: history.Message, Node: NodeName(c.To), To: NodeName(c.From), Text: text, Code: code, Term: termText(c.reply.Term)}
}

// DescribeHTTPError returns the status with which a node has refused a message, and the reason in its body.
func DescribeHTTPError(status int, body []byte) string {
	reason := string(body)
	if m := errorPage.FindStringSubmatch(reason); m != nil {
		reason = html.UnescapeString(m[1])
	}
	if reason = strings.TrimSpace(reason); reason == "" {
		return fmt.Sprint("HTTP ", status)
	}
	return fmt.Sprintf("HTTP %d “%s”", status, describe.Excerpt(reason))
}

// errorPage matches the reason in the page of Python's send_error.
var errorPage = regexp.MustCompile(`<p>Message: (.*)</p>`)

// termText returns a term as history.Event has it. Before stage 07 there are none.
func termText(term int) string {
	if term == 0 {
		return ""
	}
	return fmt.Sprint(term)
}
