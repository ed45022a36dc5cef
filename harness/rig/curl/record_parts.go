package curl

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"zeyrho/harness/rig/history"
)

// This file records two-phase commit when the judge is the coordinator.
//
// The parts with one ID are one operation. It begins when the first commit is sent, and takes in every
// part that is prepared by then. It ends when that group gives the outcome. Like any coordinator, the
// judge must then give the other groups the same outcome.

const partPath = "/rpc/Part"

// part is what one group was asked to do in a transaction.
type part struct {
	share    history.Op // its conditions and writes; zero until a request has carried them
	prepared bool
	aborted  bool
	decision *decision // nil until a commit is sent that covers it
}

// decision is the operation that a commit begins.
type decision struct {
	primary *part
	parts   []*part
	client  *history.Client
	call    *history.Call // nil once it has ended
}

// beginPart is begin for a POST /rpc/Part.
func (l *Log) beginPart(q Request, group string) (end func(Reply)) {
	var args struct {
		Do, ID string
		Txn    json.RawMessage
	}
	if json.Unmarshal([]byte(q.Body), &args) != nil {
		return func(Reply) {}
	}
	l.mu.Lock()
	defer l.mu.Unlock()

	p := l.partAt(group, args.ID)
	if share, ok := txnOf(string(args.Txn)); ok && p.isOpen() && !p.prepared {
		p.share = share
	}
	if args.Do == "commit" && p.isOpen() && p.share.Kind != "" {
		l.beginDecision(p, l.parts[args.ID])
	}
	return func(a Reply) {
		if a.Err == nil {
			l.endPart(p, args.Do, a.StatusOf(q))
		}
	}
}

func (p *part) isOpen() bool { return !p.aborted && p.decision == nil }

func (l *Log) partAt(group, id string) *part {
	if l.parts[id] == nil {
		l.parts[id] = map[string]*part{}
	}
	if l.parts[id][group] == nil {
		l.parts[id][group] = new(part)
	}
	return l.parts[id][group]
}

func (l *Log) beginDecision(primary *part, byGroup map[string]*part) {
	d := &decision{primary: primary, client: l.takeClient()}
	op := history.Op{Kind: history.Txn, AcrossGroups: true}
	for _, group := range slices.Sorted(maps.Keys(byGroup)) {
		if p := byGroup[group]; p == primary || p.prepared && p.isOpen() {
			p.decision, d.parts = d, append(d.parts, p)
			op.Conditions = append(op.Conditions, p.share.Conditions...)
			op.Writes = append(op.Writes, p.share.Writes...)
		}
	}
	d.call = d.client.Begin(op)
}

func (l *Log) endPart(p *part, do string, status int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	isYes := status == http.StatusOK
	isNo := slices.Contains([]int{http.StatusConflict, http.StatusPreconditionFailed, http.StatusMisdirectedRequest, http.StatusLocked}, status)
	switch {
	case do == "prepare" && isYes:
		p.prepared = true
	case do == "commit" && isYes, do == "abort" && status == http.StatusConflict:
		l.endDecision(p, history.Answer{Outcome: history.OK, Status: history.Done})
	case do == "commit" && isNo, do == "abort" && isYes: // even a 412 may only mean that a key is at another group
		p.aborted = true
		l.endDecision(p, history.Answer{Outcome: history.Fail, Error: "aborted"})
	case do == "commit" && status == http.StatusBadRequest:
		l.endDecision(p, history.Answer{Outcome: history.Fail, Error: "malformed"})
	}
}

// endDecision records the first outcome that a primary gives.
func (l *Log) endDecision(p *part, said history.Answer) {
	d := p.decision
	if d == nil || d.call == nil || d.primary != p {
		return
	}
	d.call.End(said)
	d.call, l.idle = nil, append(l.idle, d.client)
	if said.Outcome == history.Fail {
		for _, covered := range d.parts {
			covered.decision = nil
		}
	}
}
