package sandbox

import (
	"fmt"
	"maps"
	"slices"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Watch records a client's request to m in the ledger. It returns the same input, wrapped to record the answer too.
func (n *Narrator) Watch(line script.Line, m *script.Member, input any) any {
	n.asked[n.client] = m.Node
	switch in := input.(type) {
	case replication.Write:
		if !in.Request.OpenSession {
			return n.watchWrite(in, m.ID)
		}
	case replication.Read:
		return n.watchRead(in, line.Word(2))
	}
	return input
}

func (n *Narrator) watchWrite(in replication.Write, at node.ID) replication.Write {
	id, reply := in.Request.Identity, in.Reply
	r := n.writes[id]
	if id.Session != "" && r != nil { // a retry is the same operation as its first attempt
		n.ledger.Retry(r)
	} else {
		r = n.ledger.Write(n.client, in.Request.Command)
		n.writes[id] = r
	}
	in.Reply = func(a replication.Result) {
		reply(a)
		if a.Err == nil {
			n.results[place{at, a.At}] = a.Result.Status
		}
		if r.Client != "" || a.Err != nil { // nobody hears the answers to "fill", but its writes may be refused
			n.ledger.Wrote(r, a.Result, a.Err)
		}
	}
	return in
}

func (n *Narrator) watchRead(in replication.Read, key string) replication.Read {
	r, look, reply := n.ledger.Read(n.client, key), in.View, in.Reply
	if in.Level == replication.Stale || in.Level == replication.Session {
		r.AllowStale()
	}
	var it kv.Item
	in.View = func(m *machine.Machine) {
		look(m)
		it = m.Get(key)
	}
	in.Reply = func(s replication.ReadResult) {
		reply(s)
		n.ledger.Found(r, it, s.Err)
		if s.Err == nil && in.Level == replication.Session && s.At.Index < in.Seen.Index {
			n.hurt("A non-monotonic read: it was answered as of entry %d, but its client has seen entry %d.", s.At.Index, in.Seen.Index)
		}
	}
	return in
}

func (n *Narrator) hurt(format string, args ...any) { n.Story.Show(storyrun.HarmMark+format, args...) }

// End ends a move. It says who is left without an answer, and looks for lost writes.
func (n *Narrator) End() {
	for _, client := range slices.Sorted(maps.Keys(n.asked)) {
		hasRequest := func(m *script.Member) bool { return m.Node == n.asked[client] }
		switch {
		case client == "", n.Heard(client) != storyrun.NoAnswer:
		case !slices.ContainsFunc(n.world.Members, hasRequest):
			n.Show("%s gets no answer", client)
			delete(n.asked, client)
		case client == n.client:
			n.Show("%s waits", client)
		}
	}

	// Once the latest leader has applied its whole log, its map must explain all answers so far. Until
	// then no loss is reported, even if every copy of the write is gone.
	m := n.world.Leader()
	if m != nil && m.Term >= n.lastLead && m.Machine != nil && m.LastApplied >= m.Log.Last().Index {
		n.ledger.Audit(m.Machine.Get, fmt.Sprintf("the leader, %v, does not have that write", m.ID))
	}
}
