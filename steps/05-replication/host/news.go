package host

import "zeyrho/steps/05-replication/node"

// News says how a part of the node has changed since it was last called, or returns "" if it has not.
// It is called at the end of every turn, so it must be quick when there is nothing to say.
type News func() string

// AddNews makes h log whatever news says, after the node's name.
func (h *Host) AddNews(news News) { h.news = append(h.news, news) }

// newsLogger is the node's last module. It decides nothing.
type newsLogger struct{ host *Host }

// Handle implements node.Module.
func (newsLogger) Handle(any) {}

// Tick implements node.Module. Like a reply, a line waits for the sync, so no crash can make it untrue.
func (l newsLogger) Tick() {
	n := l.host.Node
	for _, news := range l.host.news {
		if text := news(); text != "" {
			line := n.Self.String() + ": " + text
			n.Out.Replies = append(n.Out.Replies, func() { l.host.Log.Info(line) })
		}
	}
}

// RoleNews reports each new term, and when the node begins or ceases to lead.
func RoleNews(r *node.Replica) News {
	var term node.Term
	var leads bool
	return func() string {
		text := r.DescribeRole(term, leads)
		term, leads = r.Term, r.Leads
		return text
	}
}
