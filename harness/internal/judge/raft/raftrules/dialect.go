package raftrules

import (
	"encoding/json"
	"maps"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/internal/judge/raft/raftwatch"
)

// dialect is how a store writes its messages, and how far it has come. It is learnt before any rule
// is asked.
type dialect struct {
	holdsElections  bool          // it asks for votes; otherwise node 1 leads
	sendsHeartbeats bool          // it leads, and sends heartbeats
	replicates      bool          // its leader sends entries
	electionTimeout time.Duration // how long it waited before its first election

	sampledLog    []json.RawMessage // the first few entries of its leader; the last is the sample
	counters      map[string]int    // the fields of an entry that rise by one with each write, and their values before the first
	refusesCopies bool              // it takes its own entries, but not those that the judge makes from them

	mu           sync.Mutex     // guards the rest, which the played nodes read while it is learnt
	logEndFields map[string]int // the fields of a reply that say where the follower's log ends, and what they add to that
	samples      map[sampleKind]jsonObject
}

// sampleKind names a kind of JSON object.
type sampleKind int

const (
	entrySample     sampleKind = iota
	appendSample               // with entries
	heartbeatSample            // without; a further field, such as IsHeartbeat, may tell the two apart
	requestVoteSample
	voteSample
	ackSample
	refusalSample // sent by a follower whose log is empty
)

var defaultAppend = parseObject([]byte(`{"Term":0,"PrevLogIndex":0,"PrevLogTerm":0,"Entries":[],"LeaderCommit":0}`))

// defaultSamples holds what stands in for a sample until the store has shown its own.
var defaultSamples = map[sampleKind]jsonObject{
	appendSample:      defaultAppend,
	heartbeatSample:   defaultAppend,
	requestVoteSample: parseObject([]byte(`{"Term":0,"CandidateID":0,"LastLogIndex":0,"LastLogTerm":0}`)),
	voteSample:        parseObject([]byte(`{"Term":0,"Success":true}`)),
	ackSample:         parseObject([]byte(`{"Term":0,"Success":true}`)),
	refusalSample:     parseObject([]byte(`{"Term":0,"Success":false}`)),
}

// keepSample makes text the sample of its kind, unless there is one.
func (d *dialect) keepSample(kind sampleKind, text []byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.samples == nil {
		d.samples = map[sampleKind]jsonObject{}
	}
	if d.samples[kind] == nil {
		d.samples[kind] = parseObject(text)
	}
}

// hasSample reports whether the store has shown a sample of that kind.
func (d *dialect) hasSample(kind sampleKind) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.samples[kind] != nil
}

// entriesHaveTerms reports whether the store has come as far as piece 07.5.
func (d *dialect) entriesHaveTerms() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.samples[entrySample].get("term") != nil
}

// copySample returns a copy of a sample. Some stores leave out fields that are zero, so the copy gains
// any of the pages' fields that it lacks.
func (s *session) copySample(kind sampleKind) jsonObject {
	s.mu.Lock()
	o := jsonObject{}
	maps.Copy(o, s.samples[kind])
	s.mu.Unlock()
	for name, value := range defaultSamples[kind] {
		if o[name] != nil {
			continue
		}
		needless := !s.hasTerms() && strings.HasSuffix(name, "Term") || name == "Success" && o.get("votegranted") != nil
		if o.get(raftwatch.FoldName(name)) == nil && !needless {
			o[name] = value
		}
	}
	return o
}

// sampleKindOf returns the kind of sample that the AppendEntries m is.
func sampleKindOf(m raftwatch.Message) sampleKind {
	if len(m.Entries) == 0 {
		return heartbeatSample
	}
	return appendSample
}

// closestSample returns the kind of sample from which the AppendEntries m is made.
func (d *dialect) closestSample(m raftwatch.Message) sampleKind {
	for _, kind := range []sampleKind{sampleKindOf(m), appendSample} {
		if d.hasSample(kind) {
			return kind
		}
	}
	return heartbeatSample
}

// encodeRequest writes m as the store would, if it were node from. Its entries must have been prepared.
func (c *conversation) encodeRequest(from int, m raftwatch.Message) []byte {
	var o jsonObject
	switch m.Kind {
	case raftwatch.RequestVote:
		o = c.copySample(requestVoteSample)
		o.set("lastlogindex", m.Last.Index)
		o.set("lastlogterm", m.Last.Term)
	case raftwatch.InstallSnapshot:
		if o = parseObject(c.ownSnapshots[m.Last]); o == nil {
			o = parseObject(c.snapshot.body)
		}
	default:
		entries := make([]jsonObject, len(m.Entries))
		for i, at := range m.Entries {
			entries[i], c.lastSent = c.playedEntries[at].fields, at
		}
		o = c.copySample(c.closestSample(m))
		o.set("prevlogindex", m.Prev.Index)
		o.set("prevlogterm", m.Prev.Term)
		if len(entries) > 0 || !c.hasSample(heartbeatSample) { // otherwise it keeps the store's own way to say none, such as null
			o.set("entries", entries)
		}
		o.set("leadercommit", m.Commit)
	}
	o.set("term", m.Term)
	for _, sender := range []string{"candidateid", "candidate", "leaderid", "leader", "from", "id"} {
		o.setID(sender, from)
	}
	return encodeJSON(o)
}

// encodeReply writes the reply to m as the store would, for a follower whose log ends at logEnd. An
// acknowledgement may say how far the logs match. In any other field, a refusal keeps what a follower
// with an empty log says about where to go back to.
func (s *session) encodeReply(m raftwatch.Message, r raftwatch.Reply, logEnd int) []byte {
	var o jsonObject
	switch {
	case !m.FromLeader():
		o = s.copySample(voteSample)
	case !r.Success:
		o = s.copySample(refusalSample)
	default:
		o = s.copySample(ackSample)
		for _, name := range []string{"matchindex", "match", "lastindex", "lastlogindex", "index"} {
			o.set(name, m.End().Index)
		}
		o.set("nextindex", m.End().Index+1)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, plus := range s.logEndFields {
		o.set(name, logEnd+plus)
	}
	o.set("term", r.Term)
	o.set("success", r.Success)
	o.set("votegranted", r.Success)
	return encodeJSON(o)
}

// repliesHaveExtraFields reports whether the store's replies have fields that the pages do not know.
func (s *session) repliesHaveExtraFields() bool {
	for _, kind := range []sampleKind{ackSample, refusalSample} {
		for name := range s.copySample(kind) {
			if raftwatch.FoldName(name) != "term" && raftwatch.FoldName(name) != "success" {
				return true
			}
		}
	}
	return false
}

// jsonObject is a JSON object whose fields can be changed without changing how their names are spelt.
type jsonObject map[string]json.RawMessage

// parseObject returns nil unless text is a JSON object.
func parseObject(text []byte) jsonObject {
	var o jsonObject
	if json.Unmarshal(text, &o) != nil {
		return nil
	}
	return o
}

// encodeJSON is for numbers, booleans and objects, which cannot fail.
func encodeJSON(value any) []byte {
	text, _ := json.Marshal(value)
	return text
}

// get returns the field with that folded name, or nil.
func (o jsonObject) get(folded string) json.RawMessage {
	for name, value := range o {
		if raftwatch.FoldName(name) == folded {
			return value
		}
	}
	return nil
}

// number returns the field with exactly that name, and reports whether it is a whole number.
func (o jsonObject) number(name string) (n int, ok bool) {
	err := json.Unmarshal(o[name], &n)
	return n, err == nil
}

// set changes the field with that folded name, if there is one.
func (o jsonObject) set(folded string, value any) {
	for name := range o {
		if raftwatch.FoldName(name) == folded {
			o[name] = encodeJSON(value)
		}
	}
}

// setID is like set, for a node's number, which some stores keep as text.
func (o jsonObject) setID(folded string, id int) {
	if strings.HasPrefix(string(o.get(folded)), `"`) {
		o.set(folded, string(encodeJSON(id)))
		return
	}
	o.set(folded, id)
}
