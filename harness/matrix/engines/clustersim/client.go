package clustersim

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

// client does one operation after another and retries each for as long as that makes sense. A
// follower sends it on to the leader; if a node does not answer, it tries the next. It never
// retries a write that may have happened, unless the write is numbered.
type client struct {
	w      *world
	number int
	rec    *history.Client
	rng    *rand.Rand
	ops    opGenerator
	stop   bool

	restores int // how often the cluster had been restored when it started; after the next time, it reaches no node

	i        int               // how many operations, or rounds, it has begun
	began    time.Duration     // when it began the last of them
	call     *history.Call     // the operation it is waiting for; nil if there is none
	asked    history.Op        // the request; one without a kind asks for a session
	level    replication.Level // the level at which it reads
	cold     int               // the node to ask first, whoever leads; 0 for none
	then     func()            // called when the operation is over
	last     history.Op        // the previous operation, with its outcome
	reply    reply             // the node's reply to it, if there was one
	at       *host             // if set, the only node to ask
	readAt   *kv.Version       // the read timestamp of a transaction; nil means the present
	need     mvcc.Txn          // no lock may be in the way of this, at that timestamp
	each     []*client         // the same client in the world of each group, if there are several
	deadline time.Duration     // when it gives up on the operation
	request  *request          // the request it is waiting for
	doubt    bool              // an earlier try may have taken effect

	playing bool   // it is in the middle of a round; see Client
	quit    func() // ends that round

	leader   int // the presumed leader, as an index into the hosts
	seen     route.Token
	versions map[string]uint64 // the last version it saw of each key
	numbered bool
	session  session.ID
	count    uint64 // numbered requests
}

// How long a client waits for one answer, and how long it goes on trying.
const (
	attemptTimeout = 700 * time.Millisecond
	retryTimeout   = 4 * time.Second
	clientsAKey    = 10
	clientKeys     = 100 // the most keys that ten clients may share
)

func newClient(w *world, number int) *client {
	return &client{
		w: w, number: number, quit: func() {}, rec: w.rec.Client(), rng: w.rng(forClients, number), ops: newOpGenerator(w.plan, number),
		restores: w.restores(), versions: map[string]uint64{}, numbered: number >= 0 && (number*100+50)/w.plan.Work.Clients < w.plan.Work.Numbered,
	}
}

// keys returns the keys that the clients use. If they run a program, those are the keys that any of them has named.
func (w *world) keys() (keys []string) {
	if program(w.plan.Scenario) == nil {
		for client := 0; client < w.plan.Work.Clients; client += clientsAKey {
			for k := range w.plan.Work.Keys {
				keys = append(keys, w.inHistory(keyName(client, k)))
			}
		}
		return keys
	}
	if len(w.groups) > 1 { // this world does not know the keys of other groups
		return nil
	}
	for _, op := range w.rec.History().Ops {
		if op.Kind != history.Scan && op.Kind != history.Txn {
			keys = append(keys, op.Key)
		}
		for _, write := range op.Writes {
			keys = append(keys, write.Key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func keyName(client, k int) string { return "k" + strconv.Itoa(client/clientsAKey*clientKeys+k+1) }

// next begins the next operation when it is due.
func (c *client) next() {
	op, ok := c.ops.op(c.i)
	if c.stop || !ok {
		return
	}
	pause := op.Pause.time()
	if c.w.rush && c.w.plan.Work.Rush > 1 {
		pause /= time.Duration(c.w.plan.Work.Rush)
	}
	c.w.after(max(0, c.began+pause-c.w.now), func() { c.begin(op) })
}

func (c *client) begin(op Op) {
	if c.stop {
		return
	}
	c.began = c.w.now
	if c.numbered && op.Do != string(history.Get) && op.Do != string(history.Scan) && c.session == "" {
		c.ask(history.Op{}, "", 0, c.next)
		return
	}
	c.i++
	if op.Do == round {
		c.play(op.Round)
		return
	}
	op.Key = c.w.inHistory(op.Key)
	c.ask(history.Op{Kind: history.Kind(op.Do), Key: op.Key, Value: op.Value, If: c.condition(op)}, op.Level, op.Node, c.next)
}

// ask requests an operation, or a session, and calls then when it is over.
func (c *client) ask(h history.Op, l replication.Level, cold int, then func()) {
	l = cmp.Or(l, replication.Leader) // a plan may leave it out
	c.asked, c.level, c.cold, c.then = h, l, cold, then
	if !c.writes() && l != replication.Leader && l != reads.Linearizable { // histories give the freshest level no name, whoever answers
		h.Level = string(l)
	}
	if h.Kind != "" {
		c.count++
		c.call = c.rec.Begin(h)
	}
	c.doubt, c.deadline = false, c.w.now+retryTimeout
	c.send()
}

func (c *client) condition(op Op) *uint64 {
	var v uint64
	switch op.If {
	case "":
		return nil
	case "now":
		v = c.versions[op.Key]
	}
	return &v
}

// send makes one try.
func (c *client) send() {
	r := &request{client: c, host: c.w.hosts[c.target()], asks: c.input()}
	if c.readAt != nil {
		r.past = &pastRead{*c.readAt, c.need}
	}
	c.request = r
	c.w.ask(r)
	c.w.after(cmp.Or(c.w.plan.Work.Patience.time(), attemptTimeout), func() {
		if c.request == r {
			c.request = nil
			c.w.after(c.w.net.delay(""), func() { r.host.giveUp(r) })
			c.uncertain("time-out")
		}
	})
}

// target returns the node to ask: the one named by the operation, or the presumed leader. After a
// failure it is another node.
func (c *client) target() int {
	switch {
	case c.at != nil:
		return int(c.at.id) - 1
	case c.cold > 0:
		return (c.cold - 1) % len(c.w.hosts)
	}
	return c.leader
}

func (c *client) input() any {
	h := c.asked
	q, r := query{Key: h.Key, Level: c.level}, machine.Request{OpenSession: h.Kind == ""}
	switch h.Kind {
	case history.Scan:
		q.Key, q.Range = "", &kv.Range{Prefix: h.Key, After: h.After, Limit: h.Limit}
		return q
	case history.Get:
		if q.Level == replication.Session && len(c.seen) > 0 {
			q.Seen = c.seen[0]
		}
		return q
	case history.Put:
		r.Command = kv.Put(h.Key, []byte(h.Value))
	case history.Delete:
		r.Command = kv.Delete(h.Key)
	case history.Txn:
		r.Change = logged([]byte(h.Value))
	}
	if h.If != nil {
		r.Command = r.Command.IfVersion(kv.Version(*h.If))
	}
	if h.Kind != "" && c.session != "" {
		r.Identity = session.Identity{Session: c.session, Number: c.count}
	}
	return r
}

// writes reports whether the request changes anything.
func (c *client) writes() bool { return c.asked.Kind != history.Get && c.asked.Kind != history.Scan }

// safe reports whether the request may be retried even though it may have taken effect.
func (c *client) safe() bool { return !c.writes() || c.session != "" || c.asked.Kind == "" }

// hear handles an answer.
func (c *client) hear(r *request, a reply) {
	if c.request != r {
		return // the answer to an abandoned try
	}
	c.request = nil
	if a.Err != nil {
		c.failed(a.Err)
		return
	}
	c.done(r, a)
}

// uncertain handles a try whose outcome nobody knows.
func (c *client) uncertain(why string) {
	if c.writes() {
		c.doubt = true
	}
	if !c.safe() {
		c.end(history.Answer{Outcome: history.Unknown, Error: why})
		return
	}
	c.elsewhere()
}

// elsewhere tries another node.
func (c *client) elsewhere() {
	c.cold = 0
	c.leader = (c.leader + 1) % len(c.w.hosts)
	c.again(errors.New("nobody answers"))
}

// again retries after a pause.
func (c *client) again(why error) {
	pause := 5*time.Millisecond + time.Duration(c.rng.Int64N(int64(50*time.Millisecond)))
	if c.w.now+pause < c.deadline || c.number < 0 && c.w.now < c.deadline+time.Minute {
		c.w.after(pause, c.send)
		return
	}
	o := history.Fail
	if c.doubt || !c.writes() {
		o = history.Unknown
	}
	c.end(history.Answer{Outcome: o, Error: why.Error()})
}

// failed handles a try that ended in an error.
func (c *client) failed(err error) {
	switch named, isNotLeader := errors.AsType[replication.NotLeader](err); {
	case isNotLeader && named != 0 && int(named-1) != c.leader:
		c.cold, c.leader = 0, int(named-1)
		c.again(err)
	case isNotLeader, errors.Is(err, errRefused):
		c.elsewhere()
	case errors.Is(err, txn.ErrGone):
		c.reply = reply{Err: err}
		c.end(history.Answer{Outcome: history.Fail, Error: err.Error()})
	case errors.Is(err, session.ErrForgotten), errors.Is(err, session.ErrSuperseded):
		c.session = ""
		c.end(history.Answer{Outcome: history.Unknown, Error: err.Error()})
	case errors.Is(err, kv.ErrUnknown), errors.Is(err, errBroken):
		c.uncertain(err.Error())
	case errors.Is(err, replication.ErrVanished):
		c.w.count("clients told that what they saw has vanished", 1)
		c.seen, c.rec = nil, c.w.rec.Client() // from here on it counts as a new client
		c.end(history.Answer{Outcome: history.Fail, Error: err.Error()})
	default:
		c.again(err)
	}
}

// done handles a successful reply.
func (c *client) done(r *request, reply reply) {
	if c.call == nil {
		c.session, c.count = reply.Opened, 0
		c.then()
		return
	}
	if q, reads := r.asks.(query); !reads || q.Level != replication.Session {
		c.seen.Add(reply.At)
	} else if !c.seen.Shown(slices.Clone(c.seen), reply.At) { // c.seen has not changed since the read was sent
		c.again(errBehind)
		return
	}
	c.w.trace.add(uint64(c.w.now))
	c.reply = reply
	a := history.Answer{Outcome: history.OK, Status: history.Done, Node: r.host.name}
	a.At = history.Place{Index: reply.At.Index, Term: uint64(reply.At.Term)}
	switch q := r.asks.(type) {
	case machine.Request:
		a.Status, a.Version = statuses[reply.Result.Status], uint64(reply.Result.Version)
	case query:
		if r.past != nil {
			*c.readAt = r.past.at
		}
		if q.Range != nil {
			for _, it := range reply.Page.Items {
				a.Items = append(a.Items, history.Item{Key: it.Key, Value: string(it.Value), Version: uint64(it.Version)})
			}
			a.More = reply.Page.More
			break
		}
		a.Value, a.Version = string(reply.Item.Value), uint64(reply.Item.Version)
		if !reply.Item.Exists() {
			a.Status = history.Absent
		}
	}
	c.w.trace.add(a.Version)
	c.end(a)
}

var errBehind = errors.New("the answer may not include everything this client has seen")

var statuses = map[kv.Status]history.Status{kv.Done: history.Done, kv.Conflict: history.Conflict, kv.NotFound: history.Absent}

// end ends the operation. A client that asked for a session and got none will ask again.
func (c *client) end(a history.Answer) {
	if c.call != nil {
		c.last, c.call = c.call.End(a), nil
	}
	if op := c.last; op.Kind == history.Delete && op.Status == history.Done {
		delete(c.versions, op.Key)
	} else if op.Outcome == history.OK {
		c.versions[op.Key] = op.Version
	}
	c.then()
}
