package sharding

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
)

// This file reads what a reader's coordinator and groups send each other. It passes on any request. Those that are
// parts of a trial can be trapped, are told in its narrative, and choose its hint.

// partPassage is a POST /rpc/Part that has reached its group.
type partPassage struct {
	Do, ID  string
	Primary any // a name, unless the reader has chosen otherwise
	Txn     *testbed.Txn

	from, to string
	body     string // as it was sent
	status   int    // the group's answer; 0 if there was none
}

// shownID shortens a random ID.
func (p partPassage) shownID() string {
	const end = 4
	if id := []rune(describe.Excerpt(p.ID)); len(id) > 3*end {
		return string(id[:end]) + "…" + string(id[len(id)-end:])
	}
	return describe.Excerpt(p.ID)
}

// shownBody returns the body on one line. Only an unusually long one is cut short.
func (p partPassage) shownBody() string {
	const most = 400
	body := plain.OneLine(p.body)
	if len(body) > most {
		body = body[:most] + "…"
	}
	return plain.Printable(body)
}

func (p partPassage) String() string {
	text := describe.Excerpt(p.Do) + " " + p.shownID()
	if p.Txn != nil && len(p.Txn.Keys()) > 0 {
		text += " " + p.Txn.String()
	}
	if name, _ := p.Primary.(string); p.Do == prepare && name != "" {
		text += ", primary " + describe.Excerpt(name)
	}
	return text
}

func (p partPassage) is(do string) bool { return p.Do == do && p.status == done }

// partLog knows which trial a part belongs to, and which parts have arrived. It is safe for concurrent use.
type partLog struct {
	mu     sync.Mutex
	byKey  map[string]*partsOfTrial
	byID   map[string]*partsOfTrial
	reused string // an ID that has come with the keys of two trials; "" if none has

	hasOthers atomic.Bool // a request has been neither a part nor a step, so the parts show only some of what happened
}

type partsOfTrial struct {
	topic               string // of its lines in the narrative, and of its traps
	messages, questions int    // how many the coordinator has sent, and the groups
	passages            []partPassage
	isCutOff            atomic.Bool // the coordinator's messages are lost
}

func messageName(n int) string { return fmt.Sprint("coordinator's message ", n) }

func questionName(n int) string { return fmt.Sprint("groups' message ", n) }

func (l *partLog) register(t *trial) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range t.keys {
		l.byKey[key] = &t.partsOfTrial
	}
}

// trialOf returns the parts that p belongs with: by its keys, or else by its ID.
func (l *partLog) trialOf(p partPassage) *partsOfTrial {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range cmp.Or(p.Txn, &testbed.Txn{}).Keys() {
		if parts, earlier := l.byKey[key], l.byID[p.ID]; parts != nil {
			if earlier != nil && earlier != parts {
				l.reused = p.shownID()
			}
			l.byID[p.ID] = parts
		}
	}
	return cmp.Or(l.byID[p.ID], &partsOfTrial{topic: "(none)"})
}

func (l *partLog) hasAny() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.byID) > 0
}

func (l *partLog) passagesOf(t *trial) []partPassage {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(t.partsOfTrial.passages)
}

// readPart is the relay's readOther.
func (d *deployment) readPart(from string, g *testbed.Group, q curl.Request) message {
	p := partPassage{from: from, to: g.Name, body: q.Body}
	msg := message{from: from, to: g.Name, text: q.Method + " " + describe.Excerpt(q.Path), isCall: strings.HasPrefix(q.Path, "/rpc/")}
	if q.Path == "/rpc/Part" && json.Unmarshal([]byte(q.Body), &p) == nil {
		msg.text = p.String()
	} else {
		d.parts.hasOthers.Store(true)
	}
	parts := d.parts.trialOf(p)
	isQuestion := slices.Contains(groupNames, from)
	msg.topic, msg.isLost = parts.topic, parts.isCutOff.Load() && !isQuestion

	msg.name = func() string {
		d.parts.mu.Lock()
		defer d.parts.mu.Unlock()
		if isQuestion {
			parts.questions++
			return questionName(parts.questions)
		}
		parts.messages++
		return messageName(parts.messages)
	}
	msg.arrive = func(text string) reply {
		line := testbed.Line{From: from, To: g.Name, Topic: msg.topic, At: d.Now()}
		a := d.Forward(g, q)
		passed, said := p, "no answer"
		var answer reply
		if a.Err == nil {
			answer, passed.status = reply{a.StatusCode, a.Header.Get("ETag"), a.Text}, a.StatusOf(q)
			said = fmt.Sprint(passed.status)
		}
		if passed.status == http.StatusBadRequest { // our summary would hide what is wrong with it
			text = q.Method + " " + describe.Excerpt(q.Path) + " " + p.shownBody()
		}
		line.Text = text + " ⇒ " + said
		d.Tell(line)
		d.parts.mu.Lock()
		defer d.parts.mu.Unlock()
		parts.passages = append(parts.passages, passed)
		return answer
	}
	return msg
}

// inDoubt returns a prepare of t, at one of groups, which has neither been told an outcome nor asked for one; or nil.
func (l *partLog) inDoubt(t *trial, groups ...string) *partPassage {
	if l.hasOthers.Load() {
		return nil
	}
	passages := l.passagesOf(t)
	for _, p := range passages {
		isAboutOutcome := func(other partPassage) bool {
			return other.ID == p.ID && other.Do != prepare && (other.to == p.to || other.from == p.to)
		}
		if p.is(prepare) && slices.Contains(groups, p.to) && !slices.ContainsFunc(passages, isAboutOutcome) {
			return &p
		}
	}
	return nil
}

// diagnoseWait returns the reason for a lock that stays, if the parts show one.
func (l *partLog) diagnoseWait(t *trial) string {
	if hint := diagnoseMalformed(l.passagesOf(t)); hint != "" {
		return hint
	}
	if p := l.inDoubt(t, groupNames...); p != nil {
		return fmt.Sprintf("%s has prepared %s, and has neither been told its outcome nor asked for it. "+
			"Whatever request meets the lock must lead to that question, even after a restart.", p.to, p.shownID())
	}
	return ""
}

// diagnoseRead returns the reason for a wrong value at a group, if that group cannot have known an outcome.
func (l *partLog) diagnoseRead(t *trial, group string) string {
	if p := l.inDoubt(t, group); p != nil {
		return fmt.Sprintf("%s has prepared %s, and no outcome has reached it. If it serves those keys, it has given up by itself. Only the primary may decide.", p.to, p.shownID())
	}
	return ""
}

// diagnose returns the mistake that the parts of t show, or "".
func (l *partLog) diagnose(t *trial) string {
	l.mu.Lock()
	reused := l.reused
	l.mu.Unlock()
	if reused != "" {
		return fmt.Sprintf("Two transactions have had the ID %s. A group takes the second for a copy of the first, so an ID must be new, even after a restart.", reused)
	}
	passages := l.passagesOf(t)
	return cmp.Or(diagnoseOutcomes(passages), diagnoseRetries(passages), diagnoseRefusals(passages, t.model.txns), diagnoseMalformed(passages))
}

// diagnoseMalformed looks for a part that got 400, and is the last of its kind that its group has seen.
func diagnoseMalformed(passages []partPassage) string {
	for i, p := range slices.Backward(passages) {
		isAlike := func(later partPassage) bool { return later.Do == p.Do && later.to == p.to }
		if p.status == http.StatusBadRequest && !slices.ContainsFunc(passages[i+1:], isAlike) {
			return fmt.Sprintf("%s answered a part from %s with 400, which means that it is malformed. Compare what your group accepts with the body that was sent: %s", p.to, p.from, p.shownBody())
		}
	}
	return ""
}

// diagnoseOutcomes looks for a group that was told the wrong outcome, or was told too early.
func diagnoseOutcomes(passages []partPassage) string {
	for i, p := range passages {
		prepared := slices.IndexFunc(passages, func(other partPassage) bool { return other.is(prepare) && other.ID == p.ID && other.to == p.to })
		if prepared < 0 {
			continue
		}
		primary, _ := passages[prepared].Primary.(string)
		decided := slices.IndexFunc(passages, func(other partPassage) bool { return other.is(commit) && other.ID == p.ID && other.to == primary })
		switch {
		case primary == "" || primary == p.to:
		case p.is(abort) && decided >= 0:
			return fmt.Sprintf("%s was told to abort %s, but its primary %s has committed. A missing answer is not a no: only the primary knows the outcome.", p.to, p.shownID(), primary)
		case p.is(commit) && (decided < 0 || decided > i):
			return fmt.Sprintf("%s was told to commit %s, but its primary %s had not committed. Until it has, anybody may abort the transaction there.", p.to, p.shownID(), primary)
		}
	}
	return ""
}

// committedValues returns, for each value that a committed transaction puts, the first part that carries it.
func committedValues(passages []partPassage) map[string]partPassage {
	committed := map[string]partPassage{}
	for _, p := range slices.Backward(passages) {
		if p.Txn != nil && wasCommitted(passages, p.ID) {
			for _, value := range p.Txn.Put {
				committed[value] = p
			}
		}
	}
	return committed
}

func wasCommitted(passages []partPassage, id string) bool {
	return slices.ContainsFunc(passages, func(p partPassage) bool { return p.is(commit) && p.ID == id })
}

// diagnoseRetries looks for a committed transaction that was committed again, or found its own writes in its way.
func diagnoseRetries(passages []partPassage) string {
	committed := committedValues(passages)
	for _, p := range passages {
		if p.Txn == nil || p.status != stale && !wasCommitted(passages, p.ID) {
			continue
		}
		for _, value := range p.Txn.Put {
			if first, found := committed[value]; found && first.ID != p.ID {
				return fmt.Sprintf("A transaction was committed as %s, and run again as %s. A retry must first learn the previous attempt's outcome, from that attempt's own primary.", first.shownID(), p.shownID())
			}
		}
	}
	return ""
}

// diagnoseRefusals looks for a committed transaction whose client was told that it had not happened.
func diagnoseRefusals(passages []partPassage, txns []*clientTxn) string {
	committed := committedValues(passages)
	for _, t := range txns {
		for _, value := range t.writes {
			if p, found := committed[value]; found && t.wasRefused() {
				return fmt.Sprintf("%s was committed, but its client was refused. A commit that gets no answer may have happened, so the client must get 500 until the primary has said which.", p.shownID())
			}
		}
	}
	return ""
}
