package raftrules

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/curl"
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

	requestsSeen map[sampleKind][]observation
	requestForms map[sampleKind]form
	mindsGuesses atomic.Bool // it has refused a probe's request, perhaps because of a guessed field

	mu         sync.Mutex // guards the rest, which the played nodes read while it is learnt
	replyForms map[replyKind]form
	samples    map[sampleKind]jsonObject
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
	if d.samples[kind] == nil {
		d.samples[kind] = parseObject(text)
	}
}

// sample returns the sample of that kind, which never changes, or nil if the store has shown none.
func (d *dialect) sample(kind sampleKind) jsonObject {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.samples[kind]
}

func (d *dialect) hasSample(kind sampleKind) bool { return d.sample(kind) != nil }

// entriesHaveTerms reports whether the store has come as far as task 07.5.
func (d *dialect) entriesHaveTerms() bool { return d.sample(entrySample).get("term") != nil }

// copySample returns a copy of a sample. Some stores leave out fields that are zero, so the copy gains
// any of the pages' fields that it lacks.
func (s *suite) copySample(kind sampleKind) jsonObject {
	o := jsonObject{}
	maps.Copy(o, s.sample(kind))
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

// sampleKindOf returns the kind of sample that the RequestVote or AppendEntries m is.
func sampleKindOf(m raftwatch.Message) sampleKind {
	if m.Kind == raftwatch.RequestVote {
		return requestVoteSample
	}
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
func (c *conversation) encodeRequest(from int, m raftwatch.Message) (curl.Request, []filledField) {
	var o jsonObject
	kind := c.closestSample(m)
	switch m.Kind {
	case raftwatch.RequestVote:
		o, kind = c.copySample(requestVoteSample), requestVoteSample
		o.set("lastlogindex", m.Last.Index)
		o.set("lastlogterm", m.Last.Term)
	case raftwatch.InstallSnapshot:
		o = parseObject(c.snapshotBody(m.Last))
	default:
		entries := make([]jsonObject, len(m.Entries))
		for i, at := range m.Entries {
			entries[i], c.lastSent = c.playedEntries[at].fields, at
		}
		o = c.copySample(kind)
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

	c.requestsSent++
	var filled []filledField
	for _, f := range c.requestForms[kind].fill(situation{Message: m, from: from, to: c.nodeID, serial: c.requestsSent}, o) {
		if m.Kind == raftwatch.InstallSnapshot && (o[f.name] == nil || !c.requestForms[kind].varies(f.name)) {
			continue // a snapshot borrows the form of an AppendEntries
		}
		o[f.name] = f.value
		if folded := raftwatch.FoldName(f.name); f.guessed || folded != "candidateid" && folded != "leaderid" { // the transcript names the sender
			filled = append(filled, f)
		}
	}
	return curl.Request{Method: http.MethodPost, Path: raftwatch.Path + string(m.Kind), Body: string(encodeJSON(o)), Header: curl.JSONHeader}, filled
}

// snapshotBody returns the store's InstallSnapshot that ends at last.
func (c *conversation) snapshotBody(last raftwatch.Position) []byte {
	switch {
	case c.probedSnapshot != nil:
		return c.probedSnapshot
	case c.ownSnapshots[last] != nil:
		return c.ownSnapshots[last]
	}
	c.sentSample = true
	return c.snapshot.body
}

// encodeReply writes r as one of the store's nodes would in that situation.
func (s *suite) encodeReply(at situation, r raftwatch.Reply) ([]byte, []filledField) {
	var o jsonObject
	switch {
	case !at.FromLeader():
		o = s.copySample(voteSample)
	case !r.Success:
		o = s.copySample(refusalSample)
	default:
		o = s.copySample(ackSample)
	}
	filled := s.replyForm(replyKindOf(at, r)).fill(at, o)
	maps.DeleteFunc(o, func(name string, _ json.RawMessage) bool {
		return !slices.Contains(knownInReplies, raftwatch.FoldName(name))
	})
	for _, f := range filled {
		o[f.name] = f.value
	}
	o.set("term", r.Term)
	o.set("success", r.Success)
	o.set("votegranted", r.Success)
	return encodeJSON(o), filled
}

// jsonObject is a JSON object whose fields can be changed without changing how their names are spelt.
type jsonObject map[string]json.RawMessage

// parseObject returns nil unless text is a JSON object.
func parseObject(text []byte) jsonObject { return jsonObject(mapping.ParseObject(text)) }

// encodeJSON is for numbers, booleans and objects, which cannot fail.
func encodeJSON(value any) []byte {
	text, _ := json.Marshal(value)
	return text
}

// get returns the field with that folded name, or nil.
func (o jsonObject) get(folded string) json.RawMessage { return mapping.JSONObject(o).Get(folded) }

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
