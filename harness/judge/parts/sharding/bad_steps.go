package sharding

import (
	"encoding/json"
	"net/http"
	"strings"

	"zeyrho/harness/judge/parts/testbed"
)

func badSteps(m *model) {
	a, b, ungrouped := m.startBesideUngrouped(1)
	m.Suspect("A store without GROUP must keep all its keys. It may be the shard map.", func() {
		m.Omit(m.Expect(ungrouped, step{freeze, "t", 1}.request(nil), http.StatusBadRequest).Line)
	})
	m.put("tom")
	m.put("uma")
	m.ExpectRefusals(a, "mover", "Step",
		`{"Do":"melt","Shard":"t","Move":1}`, `{"Shard":"t","Move":1}`, `{"Do":["freeze"],"Shard":"t","Move":1}`,
		`{"Do":"freeze","Shard":"tom","Move":1}`, `{"Do":"freeze","Shard":"","Move":1}`, `{"Do":"freeze","Shard":7,"Move":1}`, `{"Do":"freeze","Move":1}`,
		`{"Do":"freeze","Shard":"t"}`, `{"Do":"freeze","Shard":"t","Move":0}`, `{"Do":"freeze","Shard":"t","Move":-1}`,
		`{"Do":"freeze","Shard":"t","Move":"1"}`, `{"Do":"freeze","Shard":"t","Move":1.5}`, `{"Do":"freeze","Shard":"t","Move":true}`,
	)
	m.check("tom")

	m.freeze("t")
	m.freeze("u")
	m.ExpectRefusals(b, "mover", "Step",
		`{"Do":"install","Shard":"t","Move":1}`, `{"Do":"install","Shard":"t","Move":1,"Value":42}`,
		`{"Do":"install","Shard":"t","Move":1,"Value":"nonsense"}`, `{"Do":"install","Shard":"t","Move":1,"Value":{}}`,
		`{"Do":"install","Shard":"t","Move":1,"Value":"e30="}`, // {} in base64
	)
	m.refusesParcel(b, step{install, "t", 1}, m.shardOf("u").moves[0].parcel, "shard u")
	m.check("tom", "uma")
	m.Suspect("A phase that was refused must leave no trace, or the right one is taken for a repetition.", func() {
		m.install("t", b)
		m.check("tom")
	})

	m.put("tom")
	m.freeze("t")
	m.refusesParcel(a, step{install, "t", 2}, m.shardOf("t").moves[0].parcel, "move 1")
	m.refusesParcel(b, step{install, "t", 3}, m.shardOf("t").moves[0].parcel, "move 1")
	m.repeat(freeze, "t", 2)
	m.install("t", a)
	m.Suspect("Until the install, the source has the only copy, and it has just refused a wrong parcel. Check a parcel before you delete any key.", func() {
		m.check("tom")
	})
	m.Restart(a, b) // a bad step that is in the log is applied again
	m.check("tom", "uma")
	m.moveLargeShard(a, b)
}

// moveLargeShard freezes a shard of more than a megabyte. A group may refuse that, if it goes on serving the shard.
func (m *model) moveLargeShard(from, to *testbed.Group) {
	m.NewNarrative()
	for _, key := range []string{"lars", "lena", "liam"} {
		m.send(from, putOf(key, strings.Repeat(key, 70_000)))
	}
	if a := m.Ask(from, step{freeze, "l", 1}.request(nil)); !a.OK() {
		m.Suspect("A freeze that is refused must leave no trace. Pack the parcel and look at its size before you record the phase.", func() {
			m.get(from, "lena")
			m.send(from, deleteOf("lars"))
			m.send(from, deleteOf("liam"))
		})
	}
	m.handOver("l", to)
	m.get(to, "lena")
}

// refusesParcel sends an install with the parcel of another freeze.
func (m *model) refusesParcel(g *testbed.Group, st step, parcel json.RawMessage, whose string) {
	q := st.request(parcel)
	q.Text += ", with the parcel of " + whose
	m.Suspect("The wrong parcel would replace the shard's keys. Label each parcel with the shard and the move that it was packed for.", func() {
		m.Expect(g, q, http.StatusBadRequest)
	})
}
