package host

import "zeyrho/steps/05-replication/node"

// ChangeReporter describes how a part of the node has changed since the previous call, or returns "" if it has not.
// It is called after every batch of inputs that the node handles, so it must be quick when nothing has changed.
type ChangeReporter func() string

// AddReporter adds a ChangeReporter. The host logs each text that the reporter returns, prefixed with the node's name.
func (h *Host) AddReporter(report ChangeReporter) { h.changes = append(h.changes, report) }

// changeLogger is the node.Module that calls each ChangeReporter and logs its text. It runs last, and changes no state.
type changeLogger struct{ host *Host }

// Handle implements node.Module.
func (changeLogger) Handle(any) {}

// Tick implements node.Module. It queues each log line with the replies to clients, so the line is printed only after
// the node has synced its disk. A line therefore never reports a change that a crash could undo.
func (l changeLogger) Tick() {
	n := l.host.Node
	for _, report := range l.host.changes {
		if text := report(); text != "" {
			line := n.Self.String() + ": " + text
			n.Out.Replies = append(n.Out.Replies, func() { l.host.Log.Info(line) })
		}
	}
}

// RoleChanges returns a ChangeReporter that reports each new term, and when the node starts or stops leading.
func RoleChanges(r *node.Replica) ChangeReporter {
	var term node.Term
	var leads bool
	return func() string {
		text := r.DescribeRole(term, leads)
		term, leads = r.Term, r.Leads
		return text
	}
}
