package wasmsim

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

const (
	clientCount = 5
	// opsAfterFaults is how many operations each client must complete once the faults are over.
	opsAfterFaults = 8
	// shortThinkTime is the longest pause between those operations.
	shortThinkTime = 60 * time.Millisecond
	// longThinkTime takes its place during the faults of some plans.
	longThinkTime = 200 * time.Millisecond
	// hotThinkTime takes its place when all clients use one key.
	hotThinkTime = 10 * time.Millisecond

	keyPrefix     = "k"
	accountPrefix = "acct-"
)

// LateCopyCode is the code of the event that says that a client's write arrives once more.
const LateCopyCode = "late-copy"

// command and result are the types of the same names in the given http.go.
type (
	command struct {
		Op        string
		Key       string  `json:",omitzero"`
		Value     []byte  `json:",omitzero"`
		IfVersion *uint64 `json:",omitzero"`
		After     string  `json:",omitzero"`
		Limit     int     `json:",omitzero"`
		Session   string  `json:",omitzero"`
		Seq       int     `json:",omitzero"`
		Txn       *txn    `json:",omitzero"`
	}
	txn struct {
		If     map[string]uint64
		Put    map[string]string
		Delete []string
	}
	result struct {
		Status  int
		Version uint64
		Value   []byte
		Items   []struct {
			Key     string
			Value   []byte
			Version uint64
		}
		More bool
	}
)

// clients is the workload of a run.
type clients struct {
	all           []*client
	finishedCount int            // how many have done their operations after the faults
	allKeysRead   bool           // whether the last of them has read every key
	lastAnswer    map[int]string // for each node, the last answer it gave a client

	bankTransfers int            // how many have succeeded
	balances      map[string]int // what they add up to, by account

	scriptWrites  int               // numbers the keys of newScriptWrite
	lastScriptKey string            // the key that writeUntilAcked has written last
	idleRecorders []*history.Client // see recordTry
}

// client does one operation at a time.
type client struct {
	simulation *simulation
	number     int
	rng        *rand.Rand
	dataRNG    *rand.Rand // see disguise
	rec        *history.Client

	targetNode  *node
	timeout     time.Duration // how long it waits for an answer
	sessionless bool          // it has no session, so it cannot send a write twice
	session     string
	seq         int
	lastCommand command    // the last write of the session that was answered
	lastWrite   history.Op // that write, with its answer

	namesGenerated int               // how many values and session names it has generated
	versions       map[string]uint64 // for each key, the last version the client saw
	opsSinceFaults int               // operations completed since the faults
}

func (w *simulation) startClients() {
	w.clients = clients{lastAnswer: map[int]string{}, balances: map[string]int{}}
	for i := range clientCount {
		c := &client{simulation: w, number: i, rng: w.rngFor(fmt.Sprint("client ", i)), rec: w.rec.Client(), versions: map[string]uint64{}}
		c.dataRNG = w.rngFor(fmt.Sprint("data ", i))
		c.targetNode = w.nodes[i%len(w.nodes)]
		c.timeout = []time.Duration{300 * time.Millisecond, 3 * time.Second}[i%2]
		c.sessionless = i == 1
		w.clients.all = append(w.clients.all, c)
		w.scheduleAfter(0, c.beginNextOp)
	}
}

// beginNextOp begins the client's next operation.
func (c *client) beginNextOp() {
	w := c.simulation
	key := pick(c.rng, w.plan.keys...)
	switch percent := c.rng.IntN(100); {
	case c.session == "" && !c.sessionless:
		c.openSession()
	case c.opsSinceFaults >= opsAfterFaults:
		c.finish()
	case w.job.Stage >= firstTxnStage && percent < 10 && !c.sessionless:
		c.transferMoney()
	case w.job.Stage >= firstTxnStage && percent < 14:
		c.scan(accountPrefix, "", 0, c.scheduleNext)
	case w.plan.has(hotKey) && percent < 80: // a compare-and-set can race only while its version is fresh
		c.get(key, func(history.Op) { c.putIfUnchanged(key) })
	case percent < 42:
		c.get(key, c.scheduleNext)
	case percent < 46:
		c.scan(keyPrefix, "", 0, c.scheduleNext)
	case percent < 50:
		c.scan(keyPrefix, pick(c.rng, "", key), 1+c.rng.IntN(len(w.plan.keys)), c.scheduleNext)
	case percent < 58:
		c.write(history.Op{Kind: history.Delete, Key: key}, c.scheduleNext)
	case percent < 72:
		c.putIfUnchanged(key)
	default:
		c.write(history.Op{Kind: history.Put, Key: key, Value: c.newValue()}, c.scheduleNext)
	}
}

// putIfUnchanged writes a key, on condition that it has the version that the client saw last.
func (c *client) putIfUnchanged(key string) {
	c.write(history.Op{Kind: history.Put, Key: key, Value: c.newValue(), If: new(c.versions[key])}, c.scheduleNext)
}

// scheduleNext ends an operation and begins the next a little later.
func (c *client) scheduleNext(op history.Op) {
	w := c.simulation
	longest := w.plan.maxThinkTime
	if w.healed {
		longest = min(longest, shortThinkTime)
	}
	if w.healed && op.Outcome == history.OK {
		c.opsSinceFaults++
	}
	w.scheduleAfter(randomBetween(c.rng, time.Millisecond, longest), c.beginNextOp)
}

// finish ends the client's work. The last to finish reads every key.
func (c *client) finish() {
	w := c.simulation
	w.clients.finishedCount++
	if w.clients.finishedCount < clientCount {
		return
	}
	if known := len(w.network.acked) > 0 && w.watch.Err() == nil; w.plan.replacesLeader && known { // who has got furthest
		w.replaceLeader()
	}
	w.rec.Phase(check.Quiet)
	c.readAll(w.plan.keys, func() { w.clients.allKeysRead = true })
}

// readAll reads some keys, and then checks the accounts.
func (c *client) readAll(rest []string, done func()) {
	if len(rest) > 0 {
		c.get(rest[0], func(history.Op) { c.readAll(rest[1:], done) })
		return
	}
	c.scan(accountPrefix, "", 0, func(scan history.Op) {
		c.simulation.checkBalances(scan)
		done()
	})
}

func (c *client) newValue() string {
	c.namesGenerated++
	value := fmt.Sprintf("w%d-%d", c.number, c.namesGenerated)
	if c.rng.Float64() < c.simulation.plan.largeValueRate {
		value += strings.Repeat("+", 700)
	}
	return c.disguise(value)
}

// openSession asks for a new name at each try, as the given http.go does.
func (c *client) openSession() {
	c.namesGenerated++
	name := fmt.Sprintf("s%d-%d", c.number, c.namesGenerated)
	c.sendOnce(command{Op: "open", Session: name}, func(r result) {
		if r.Status == http.StatusOK {
			c.session = name
		}
		c.beginNextOp()
	})
}

func (c *client) get(key string, then func(history.Op)) {
	c.runOp(history.Op{Kind: history.Get, Key: key}, command{Op: "get", Key: key}, then)
}

// scan asks for the keys with a prefix that follow after. A limit of 0 leaves the size of the page to the store.
func (c *client) scan(prefix, after string, limit int, then func(history.Op)) {
	c.runOp(history.Op{Kind: history.Scan, Key: prefix, After: after, Limit: limit}, command{Op: "list", Key: prefix, After: after, Limit: limit}, then)
}

func (c *client) write(op history.Op, then func(history.Op)) {
	c.runOp(op, c.withSession(command{Op: string(op.Kind), Key: op.Key, Value: []byte(op.Value), IfVersion: op.If}), then)
}

func (c *client) withSession(cmd command) command {
	if !c.sessionless {
		c.seq++
		cmd.Session, cmd.Seq = c.session, c.seq
	}
	return cmd
}

// runOp records op, and sends cmd until it has an answer, or until a retry would be unsafe.
func (c *client) runOp(op history.Op, cmd command, then func(history.Op)) {
	call := c.rec.Begin(op)
	isRead := op.Kind == history.Get || op.Kind == history.Scan

	var send func()
	send = func() {
		c.sendOnce(cmd, func(r result) {
			if r.Status >= 500 && (isRead || !c.sessionless) {
				send()
				return
			}
			answer, ok := c.answerOf(op, r)
			if !ok {
				return
			}
			ended := call.End(answer)
			if ended.Outcome == history.Fail && op.Kind != history.Txn {
				op.Value = anotherValue(op.Value)
				c.write(op, then)
				return
			}
			c.remember(ended, cmd)
			then(ended)
		})
	}
	send()
}

// anotherValue changes the letter with which value begins. A write that was refused is tried again with
// that value, so the refused value must never show.
func anotherValue(value string) string {
	if value == "" {
		return ""
	}
	return string('a'+(value[0]-'a'+1)%26) + value[1:]
}

// remember notes what the client has learnt from an operation that has ended.
func (c *client) remember(op history.Op, cmd command) {
	if op.Outcome == history.OK {
		c.versions[op.Key] = op.Version
	}
	if cmd.Seq > 0 {
		c.lastWrite, c.lastCommand = op, cmd
	}
}

// answerOf returns what a result says about op. If it makes no sense, answerOf ends the run.
func (c *client) answerOf(op history.Op, r result) (history.Answer, bool) {
	a := history.Answer{Outcome: history.OK, Version: r.Version, Value: string(r.Value), Node: c.targetNode.name}
	switch {
	case r.Status == http.StatusServiceUnavailable:
		return history.Answer{Outcome: history.Fail, Error: "the node refused, or was down"}, true
	case r.Status >= 500:
		return history.Answer{Outcome: history.Unknown, Error: "no answer came"}, true
	case r.Status == http.StatusOK:
		a.Status = history.Done
	case r.Status == http.StatusNotFound && (op.Kind == history.Get || op.Kind == history.Delete):
		a.Status = history.Absent
	case r.Status == http.StatusPreconditionFailed && (op.If != nil || op.Kind == history.Txn):
		a.Status = history.Conflict
	case r.Status == http.StatusGone:
		c.simulation.reportViolation(cause.SessionsChecker, "at %.3f s, %s answered NoSession for the session %s, which the store had opened: it has forgotten the session. Sessions must survive in the log and in snapshots",
			c.simulation.now.Seconds(), c.targetNode.name, c.session)
		return a, false
	default:
		c.simulation.reportViolation("answers", "at %.3f s, %s answered a %s with the status %d, which does not fit that request", c.simulation.now.Seconds(), c.targetNode.name, op.Kind, r.Status)
		return a, false
	}

	switch {
	case op.Kind == history.Scan:
		a.More, a.Version = r.More, 0
		for _, it := range r.Items {
			a.Items = append(a.Items, history.Item{Key: it.Key, Value: string(it.Value), Version: it.Version})
		}
	case op.Kind == history.Txn && a.Status == history.Conflict:
		a.Version = 0
	}
	return a, true
}

// sendOnce sends cmd once. Silence counts as the status 500, and a node that is down as 503. After either,
// the client turns to another node.
func (c *client) sendOnce(cmd command, then func(result)) {
	w, n := c.simulation, c.targetNode
	over := false
	end := func(r result, heard string) {
		if over {
			return
		}
		over = true
		w.clients.lastAnswer[n.id] = heard
		if r.Status < 500 {
			then(r)
			return
		}
		c.targetNode = w.nodes[(n.id+c.rng.IntN(max(1, len(w.nodes)-1)))%len(w.nodes)]
		w.scheduleAfter(randomBetween(c.rng, 10*time.Millisecond, 60*time.Millisecond), func() { then(r) })
	}

	timeout := c.timeout
	if w.healed { // a slow store is not a wrong store
		timeout = max(timeout, 2*time.Second)
	}
	w.scheduleAfter(timeout, func() { end(result{Status: http.StatusInternalServerError}, fmt.Sprint("no answer within ", timeout)) })

	body, _ := json.Marshal(cmd) // strings and numbers always have a JSON form
	replyIsLost := !w.healed && c.rng.Float64() < w.plan.lossRate
	if !w.healed && cmd.Seq > 0 && c.rng.Float64() < w.plan.duplicateRate { // like a try that it had given up on
		w.scheduleInGeneration(randomBetween(c.rng, time.Millisecond, time.Second), func() {
			if n.process != nil {
				text := fmt.Sprintf("gets a delayed duplicate of %q, write %d of the session %s", strings.TrimSpace(cmd.Op+" "+cmd.Key), cmd.Seq, cmd.Session)
				w.rec.Event(history.Event{Kind: history.Note, Node: n.name, Text: text, Code: LateCopyCode})
				n.process.sendRequest(frameCommand, "", body, func([]byte) {})
			}
		})
	}
	w.scheduleAfter(randomBetween(c.rng, 100*time.Microsecond, time.Millisecond), func() {
		if n.process == nil {
			end(result{Status: http.StatusServiceUnavailable}, "it is down")
			return
		}
		n.process.sendRequest(frameCommand, "", body, func(text []byte) {
			r := parseResult(text)
			if !replyIsLost {
				w.scheduleAfter(time.Duration(100+c.number)*time.Microsecond, func() { end(r, fmt.Sprint("the status ", r.Status)) })
			}
		})
	})
}

func parseResult(text []byte) (r result) {
	_ = json.Unmarshal(text, &r) // anything else has the status 0, which fits no request
	return r
}
