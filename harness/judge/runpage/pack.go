package runpage

import (
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// data is what the page's script gets: columns of numbers, which are
// short and quick to read. Each instant is the difference from the previous one,
// and strings are indexes into Texts. Everything else is as in the history.
type data struct {
	Nodes   []string   `json:"nodes"`
	Texts   []string   `json:"texts"`
	End     int64      `json:"end"`
	Ops     opColumns  `json:"ops"`
	Sent    msgColumns `json:"messages"`
	Places  posColumns `json:"positions"`
	Samples smpColumns `json:"samples"`
	Bands   []band     `json:"bands"`
	Links   [][]link   `json:"links"` // indexed like Nodes
	Phases  []mark     `json:"phases"`
	Marks   []mark     `json:"marks"`
	Blamed  []int      `json:"blamed"` // ids, in order
	Focus   []int64    `json:"focus"`  // start and end of the stretch to show first
	Prints  []mark     `json:"prints"`
	Yours   bool       `json:"yours"`  // a reader's own store: see model.yours
	Breach  int        `json:"breach"` // the index of the message that broke a rule, or -1
	Vote    int        `json:"vote"`   // the index of the earlier vote that it contradicts, or -1
}

// mark is something that happened in an instant.
type mark struct {
	At   int64  `json:"at"`
	Kind string `json:"kind"`
	Node string `json:"node,omitempty"`
	Text string `json:"text"`
}

type opColumns struct {
	ID      []int    `json:"id"`
	Client  []int    `json:"client"`
	Kind    []int    `json:"kind"`
	Key     []int    `json:"key"`
	Call    []int64  `json:"call"`
	Took    []int64  `json:"took"`
	Outcome []int    `json:"outcome"`
	Version []uint64 `json:"version"`
	Node    []int    `json:"node"`  // -1 if not known
	Phase   []int    `json:"phase"` // index into Texts
	Asked   []int    `json:"asked"`
	Answer  []int    `json:"answer"`
	Brief   []int    `json:"brief"` // a few words for the bar
}

type msgColumns struct {
	From []int   `json:"from"`
	To   []int   `json:"to"`
	At   []int64 `json:"at"`
	Took []int64 `json:"took"` // -1 if the message was lost
	Text []int   `json:"text"`

	First []uint64 `json:"first"` // index of the first entry it carries
	Count []uint64 `json:"count"` // number of entries, usually 0
}

// posColumns holds each position as the difference from the same node's previous one.
type posColumns struct {
	Node      []int   `json:"node"`
	At        []int64 `json:"at"`
	Written   []int64 `json:"written"`
	Synced    []int64 `json:"synced"`
	Committed []int64 `json:"committed"`
	Applied   []int64 `json:"applied"`
	Role      []int   `json:"role"`
	Term      []int   `json:"epoch"`
}

type smpColumns struct {
	Node  []int     `json:"node"` // index into Texts
	Name  []int     `json:"name"`
	At    []int64   `json:"at"`
	Value []float64 `json:"value"`
}

// kinds and outcomes are packed as indexes into these lists.
var (
	kinds    = []history.Kind{history.Get, history.Put, history.Delete, history.Scan, history.Txn}
	outcomes = []history.Outcome{history.OK, history.Fail, history.Unknown}
)

// packer turns a model into data.
type packer struct {
	*data
	texts map[string]int
	last  map[string]history.Positions // each node's latest
	at    [4]int64                     // the last instant of ops, messages, positions, samples
}

func (m *model) data() *data {
	p := &packer{data: &data{Nodes: m.nodes, End: m.end, Bands: m.bands, Links: m.linksOf()}, texts: map[string]int{},
		last: map[string]history.Positions{}}
	for _, op := range m.ops {
		p.op(op)
	}
	if m.sampled() {
		for _, name := range m.nodes {
			p.position(history.Event{Node: name, Role: history.Unseen, Positions: &history.Positions{}})
		}
	}
	for _, e := range m.events {
		if !isNarrative(e) { // the sequence shows it, and here its words would not fit
			p.event(e)
		}
	}
	p.Blamed = make([]int, len(m.blamed))
	for i, op := range m.blamed {
		p.Blamed[i] = op.ID
	}
	p.Focus, p.Yours, p.Breach, p.Vote = m.focus(), m.yours(), -1, -1
	if message, _, broken := rafttrace.BreachIndexes(m.events); broken {
		isMessage := func(e history.Event) bool { return e.Kind == history.Message }
		p.Breach = slicesx.Count(m.events[:message], isMessage)
		p.Focus = m.around(message)
		if vote := m.earlierVote(message); vote >= 0 {
			p.Vote = slicesx.Count(m.events[:vote], isMessage)
			p.Focus = m.widened(p.Focus, m.events[vote].At)
		}
	}
	return p.data
}

// around returns the stretch to show first if the message in event i broke a rule. It holds few enough
// messages for each to get its name.
func (m *model) around(i int) []int64 {
	const messages, least, most = 24, int64(time.Millisecond), int64(time.Second)
	at, before := m.events[i].At, least
	for n := 0; i >= 0 && n < messages && at-m.events[i].At < most; i-- {
		if m.events[i].Kind == history.Message {
			before = max(before, at-m.events[i].At)
			n++
		}
	}
	return []int64{max(0, at-before-before/10), min(m.end, at+before/3)}
}

// earlierVote returns the event in which the sender of message i had voted for another candidate in the
// same term. It returns -1 if there is none, or if message i is not a vote.
func (m *model) earlierVote(i int) int {
	second := m.events[i]
	return slices.IndexFunc(m.events[:i], func(e history.Event) bool {
		return e.Node == second.Node && e.Term == second.Term &&
			votedFor(e) != "" && votedFor(second) != "" && votedFor(e) != votedFor(second)
	})
}

// votedFor returns the node that a message shows its sender to have voted for, or "". A candidate votes
// for itself.
func votedFor(e history.Event) string {
	switch {
	case e.Kind != history.Message:
	case e.Code == raftwatch.Granted:
		return e.To
	case raftwatch.Kind(e.Code) == raftwatch.RequestVote:
		return e.Node
	}
	return ""
}

// widened returns a stretch that also holds an earlier instant, with room for labels on both sides.
func (m *model) widened(stretch []int64, at int64) []int64 {
	margin := (stretch[1] - at) / 8
	return []int64{max(0, min(stretch[0], at-margin)), min(m.end, stretch[1]+margin/2)}
}

// sampled reports whether positions were recorded only now and then. The simulator records every
// change, but only in a run whose messages it records too.
func (m *model) sampled() bool {
	return !m.yours() && has(m.events, history.Position) && (m.header.World != "sim" || !has(m.events, history.Message))
}

func (p *packer) text(s string) int {
	i, ok := p.texts[s]
	if !ok {
		i = len(p.Texts)
		p.Texts, p.texts[s] = append(p.Texts, s), i
	}
	return i
}

// node returns the index of a node, or -1 if it is not known.
func (p *packer) node(name string) int { return slices.Index(p.Nodes, name) }

// since returns the time from the previous instant in a column to at.
func (p *packer) since(column int, at int64) int64 {
	d := at - p.at[column]
	p.at[column] = at
	return d
}

func (p *packer) op(op history.Op) {
	c := &p.Ops
	c.ID = append(c.ID, op.ID)
	c.Client = append(c.Client, op.Client)
	c.Kind = append(c.Kind, slices.Index(kinds, op.Kind))
	c.Key = append(c.Key, p.text(describe.Quote(op.Key)))
	c.Call = append(c.Call, p.since(0, op.Call))
	c.Took = append(c.Took, told(op)-op.Call)
	c.Outcome = append(c.Outcome, slices.Index(outcomes, op.Outcome))
	c.Version = append(c.Version, op.Version)
	c.Node = append(c.Node, p.node(op.Node))
	c.Phase = append(c.Phase, p.text(op.Phase))
	c.Asked = append(c.Asked, p.text(unpadded(describe.Request(op))))
	c.Answer = append(c.Answer, p.text(unpadded(describe.Answer(withRoundedError(op)))))
	c.Brief = append(c.Brief, p.text(unpadded(brief(op))))
}

// brief describes an operation in a few words, to fit its bar.
func brief(op history.Op) string {
	switch {
	case op.Kind == history.Put:
		return describe.Quote(op.Key) + " = " + describe.Quote(op.Value)
	case op.Kind == history.Get && op.Status == history.Done:
		return describe.Quote(op.Key) + " → " + describe.Quote(op.Value)
	case op.Kind == history.Get && op.Status == history.Absent:
		return describe.Quote(op.Key) + " → absent"
	case op.Kind == history.Get:
		return describe.Quote(op.Key) + " →"
	case op.Kind == history.Txn:
		return describe.Items(op.Writes, false)
	}
	return string(op.Kind) + " " + describe.Quote(op.Key)
}

func (p *packer) event(e history.Event) {
	switch e.Kind {
	case history.Message:
		p.message(e)
	case history.Position:
		p.position(e)
	case history.Sample:
		s := &p.Samples
		s.Node, s.Name = append(s.Node, p.text(e.Node)), append(s.Name, p.text(e.Text))
		s.At, s.Value = append(s.At, p.since(3, e.At)), append(s.Value, e.Value)
	case history.Phase:
		p.Phases = append(p.Phases, mark{e.At, e.Kind, "", e.Text})
	case history.Print:
		p.Prints = append(p.Prints, mark{e.At, e.Kind, e.Node, e.Text})
	case history.Seen: // what went well needs no mark
	case history.Fault:
		if e.Until <= e.At || e.Node == "" {
			p.Marks = append(p.Marks, mark{e.At, e.Kind, e.Node, describe.Fault(e.Text)})
		}
	default:
		p.Marks = append(p.Marks, mark{e.At, e.Kind, heading(e.Node), e.Text})
	}
}

// longestMessage is how many bytes of a message's text are shown.
const longestMessage = 216

func (p *packer) message(e history.Event) {
	c := &p.Sent
	took := int64(-1)
	if e.Until > 0 {
		took = e.Until - e.At
	}
	c.From, c.To = append(c.From, p.node(e.Node)), append(c.To, p.node(e.To))
	c.At, c.Took = append(c.At, p.since(1, e.At)), append(c.Took, took)
	first, n := carried(e.Text)
	c.First, c.Count = append(c.First, first), append(c.Count, n)
	text := e.Text
	if len(text) > longestMessage {
		text = strings.ToValidUTF8(text[:longestMessage], "") + "…"
	}
	c.Text = append(c.Text, p.text(text))
}

func (p *packer) position(e history.Event) {
	c, last := &p.Places, p.last[e.Node]
	c.Node, c.At = append(c.Node, p.node(e.Node)), append(c.At, p.since(2, e.At))
	c.Written = append(c.Written, int64(e.Positions.Written-last.Written))
	c.Synced = append(c.Synced, int64(e.Positions.Synced-last.Synced))
	c.Committed = append(c.Committed, int64(e.Positions.Committed-last.Committed))
	c.Applied = append(c.Applied, int64(e.Positions.Applied-last.Applied))
	c.Role, c.Term = append(c.Role, p.text(e.Role)), append(c.Term, p.text(e.Term))
	p.last[e.Node] = *e.Positions
}

// focus returns the stretch to show first: the blamed operations, the steps or, failing those,
// the instant when something broke. It returns nil for the whole run.
func (m *model) focus() []int64 {
	if m.verdict != nil && len(m.steps) > 0 && len(m.blamed) == 0 {
		last := m.steps[len(m.steps)-1]
		return m.widened([]int64{last.At, max(last.At, last.Until)}, m.steps[0].At)
	}
	from, until := m.end, int64(0)
	for _, op := range m.blamed {
		from, until = min(from, op.Call), max(until, told(op))
	}
	for _, e := range m.events {
		if len(m.blamed) == 0 && (e.Kind == history.Broken || e.Kind == history.Crash) && m.busy(e.At-m.end/20, e.At) {
			from, until = min(from, e.At-m.end/20), max(until, e.At+m.end/20)
		}
	}
	if until == 0 { // nothing broke: show the run up to the last answer
		for _, op := range m.ops {
			until = max(until, told(op))
		}
		if until == 0 || until > m.end/2 {
			return nil
		}
		return []int64{0, until + until/10}
	}
	from = m.cause(from, until)
	margin := max((until-from)/10, min(2_000_000, m.end/50))
	return []int64{max(from-margin, 0), min(until+margin, m.end)}
}

// busy reports whether an operation was called between from and until. Some things are found
// broken long after they broke.
func (m *model) busy(from, until int64) bool {
	return slices.ContainsFunc(m.ops, func(op history.Op) bool { return from <= op.Call && op.Call <= until })
}

// cause moves from back to include a possible cause: a fault or a change of
// leader shortly before.
func (m *model) cause(from, until int64) int64 {
	earliest, first := from-2*(until-from), from
	roles := map[string]string{}
	for _, e := range m.events {
		if e.At >= from {
			break
		}
		leads := e.Kind == history.Position && e.Role == "leader" && roles[e.Node] != e.Role
		if e.Kind == history.Position && e.Role != history.Unseen {
			roles[e.Node] = e.Role
		}
		if (leads || e.Kind == history.Fault) && e.At >= earliest {
			first = min(first, e.At)
		}
	}
	return first
}
