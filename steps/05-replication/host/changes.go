package host

import "zeyrho/steps/05-replication/node"

// ChangeReporter says how a part of the node has changed since it was last called, or returns "" if it has not.
// It is called at the end of every turn, so it must be quick when there is nothing to say.
type ChangeReporter func() string

// AddReporter makes h log whatever report returns, after the node's name.
func (h *Host) AddReporter(report ChangeReporter) { h.changes = append(h.changes, report) }

// changeLogger is the node's last module. It decides nothing.
type changeLogger struct{ host *Host }

// Handle implements node.Module.
func (changeLogger) Handle(any) {}

// Tick implements node.Module. Like a reply, a line waits for the sync, so no crash can make it untrue.
func (l changeLogger) Tick() {
	n := l.host.Node
	for _, report := range l.host.changes {
		if text := report(); text != "" {
			line := n.Self.String() + ": " + text
			n.Out.Replies = append(n.Out.Replies, func() { l.host.Log.Info(line) })
		}
	}
}

// RoleChanges reports each new term, and when the node begins or ceases to lead.
func RoleChanges(r *node.Replica) ChangeReporter {
	var term node.Term
	var leads bool
	return func() string {
		text := r.DescribeRole(term, leads)
		term, leads = r.Term, r.Leads
		return text
	}
}
