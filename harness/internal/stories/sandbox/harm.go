package sandbox

import (
	"fmt"

	"zeyrho/harness/internal/stories/ledger"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
)

// write is a write in the ledger, and the first answer to it.
type write struct {
	*ledger.Request
	result kv.Result
}

// Watch notes a client's request, and returns an input whose answer is noted too.
func (n *Narrator) Watch(line script.Line, input any) any {
	switch in := input.(type) {
	case replication.Write:
		if !in.Request.OpenSession {
			return n.watchWrite(in)
		}
	case replication.Read:
		if in.Level != replication.Stale && in.Level != replication.Session { // those may show the past
			return n.watchRead(in, line.Word(2))
		}
	}
	return input
}

func (n *Narrator) watchWrite(in replication.Write) replication.Write {
	id, command, reply := in.Request.Identity, in.Request.Command, in.Reply
	w := n.writes[id] // a retry is the same operation as its first attempt
	if id.Session == "" || w == nil {
		w = &write{Request: n.ledger.Write(n.client, command)}
		n.writes[id] = w
	}
	in.Reply = func(a replication.Result) {
		reply(a)
		switch {
		case a.Err != nil && id.Session != "": // another attempt may succeed
		case w.Client == "": // nobody hears the answers to "fill"
		case w.Heard == "":
			w.result = a.Result
			n.ledger.Wrote(w.Request, a.Result, a.Err)
		case w.result != a.Result:
			n.ledger.Hurt("%s's retry was taken for a new request. The first answer had been %s.", w.Client, w.Heard)
			n.ledger.Wrote(n.ledger.Write(w.Client, command), a.Result, nil)
		}
	}
	return in
}

func (n *Narrator) watchRead(in replication.Read, key string) replication.Read {
	r, look, reply := n.ledger.Read(n.client, key), in.Look, in.Reply
	var it kv.Item
	in.Look = func(m *machine.Machine) {
		look(m)
		it = m.Get(key)
	}
	in.Reply = func(s replication.Shown) {
		reply(s)
		n.ledger.Found(r, it, s.Err)
	}
	return in
}

// End ends a move. Once the latest leader has applied its whole log, its map must explain all answers so far.
// Until then a loss is not told, even if every copy of the write is gone.
func (n *Narrator) End() {
	m := n.world.Leader()
	if m != nil && m.Epoch >= n.lastLead && m.Machine != nil && m.Applied >= m.Log.Last().Index {
		n.ledger.Audit(m.Machine.Get, fmt.Sprintf("%v leads without it", m.ID))
	}
}
