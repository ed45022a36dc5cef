package heldwrites

import (
	"fmt"
	"slices"

	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/requests"
)

// message is one of the messages between nodes that a write causes.
type message string

const (
	forwardedRequest message = "the request that the follower forwards"
	entry            message = "the message with its entry"
	acknowledgement  message = "the acknowledgement of its entry"
	commitNotice     message = "the message that reports it as committed"
	forwardedAnswer  message = "the leader's answer to the follower"
)

func (m message) isForwarded() bool { return m == forwardedRequest || m == forwardedAnswer }
func (m message) isReply() bool     { return m == acknowledgement || m == forwardedAnswer }

// precedesCommit reports whether a write that is held at m is in the leader's log, and not committed.
func (m message) precedesCommit() bool { return m == entry || m == acknowledgement }

// holdFate is how the hold of a message ends.
type holdFate string

const (
	delivered     holdFate = "it arrives"
	lost          holdFate = "it is lost"
	repeated      holdFate = "it arrives twice"
	late          holdFate = "it arrives after later messages"
	leaderKilled  holdFate = "the leader is killed"
	leaderStopped holdFate = "the leader gets SIGTERM"
	leaderDeposed holdFate = "the leader is cut off and replaced"
	leaderReturns holdFate = "the leader is cut off and replaced, and then leads again"
	allRestarted  holdFate = "all nodes are restarted"
)

func (f holdFate) endsLeader() bool {
	return f == leaderKilled || f == leaderStopped || f == allRestarted
}
func (f holdFate) endsTerm() bool { return f.endsLeader() || f == leaderDeposed || f == leaderReturns }

// fault is what all cases of a round share.
type fault struct {
	message message
	fate    holdFate
}

func (f fault) String() string { return fmt.Sprintf("%s is held, and then %s", f.message, f.fate) }

func (f fault) isPossible(d design) bool {
	switch {
	case f.message.isForwarded() && !d.forwards:
		return false
	case f.fate == repeated: // only Raft's own messages must bear that
		return d.isReadable && !f.message.isReply() && !f.message.isForwarded()
	case f.fate == late: // a reply cannot outlive its connection
		return d.isReadable && !f.message.isReply()
	case f.fate == allRestarted: // only then is the write sure to be in the logs, and in no snapshot
		return f.message == acknowledgement
	case f.fate == leaderStopped: // it matters what the leader does with writes that wait
		return f.message.precedesCommit()
	case f.fate == leaderReturns: // likewise, and the judge must steer the election
		return d.isReadable && f.message.precedesCommit()
	}
	return true
}

// rival is a request for the key of a write that is held. Exactly one field is set.
type rival struct {
	form    requests.Form // from another client
	isRetry bool
	isNext  bool // the client gives up, and sends its session's next write
}

func (r rival) String() string {
	switch {
	case r.isRetry:
		return "its retry"
	case r.isNext:
		return "its session's next write"
	}
	return "a " + r.form.String()
}

// node says where a request is sent first.
type node string

const (
	atLeader node = "the leader"
	atOther  node = "another node" // a follower; for a rival, the next leader if the fault brings one
)

// origin says how the nodes have come by the state that a write finds.
type origin string

const (
	fromLog      origin = "through the log"
	fromSnapshot origin = "before each node fell far enough behind for a snapshot"
)

// choice is a row of the table.
type choice struct {
	write            requests.Form
	rival            rival
	writeAt, rivalAt node
	fault            fault
	origin           origin
}

func (c choice) String() string {
	return fmt.Sprintf("A client sends %s a %s. While %s is held, %s goes to %s. The hold ends when %s. The key's earlier state came %s.",
		c.writeAt, c.write, c.fault.message, c.rival, c.rivalAt, c.fault.fate, c.origin)
}

// beginsAbsent reports whether the key is absent at first. The write's condition then holds, and so does
// the rival's unless they contradict each other. That way, their order decides.
func (c choice) beginsAbsent() bool {
	isPlainPut := c.write.Verb == requests.Put && c.write.Condition == requests.Always
	return c.write.Condition == requests.IfAbsent || isPlainPut && c.rival.form.Condition == requests.IfAbsent
}

// design is what the test has seen of a store.
type design struct {
	hasTxns        bool
	isReadable     bool // the judge understands its messages
	refuses        bool // a follower answers 503
	forwards       bool // a follower passes a write on, in a request that the judge can hold
	sendsSnapshots bool
}

func (d design) faults() (all []fault) {
	for _, f := range []holdFate{delivered, lost, repeated, late, leaderKilled, leaderStopped, leaderDeposed, leaderReturns, allRestarted} {
		for _, m := range []message{forwardedRequest, entry, acknowledgement, commitNotice, forwardedAnswer} {
			all = append(all, fault{m, f})
		}
	}
	return slices.DeleteFunc(all, func(f fault) bool { return !f.isPossible(d) })
}

func (d design) table() pairwise.Table[choice] {
	features := requests.Features{Sessions: true, Txns: d.hasTxns}
	rivals := []rival{{isRetry: true}, {isNext: true}}
	for _, form := range requests.All(features) {
		rivals = append(rivals, rival{form: form})
	}
	origins := []origin{fromLog}
	if d.sendsSnapshots {
		origins = append(origins, fromSnapshot)
	}
	return pairwise.Table[choice]{
		Dimensions: []pairwise.Dimension[choice]{
			pairwise.Over("write", func(c *choice) *requests.Form { return &c.write }, requests.Writes(features)...),
			pairwise.Over("rival", func(c *choice) *rival { return &c.rival }, rivals...),
			pairwise.Over("write at", func(c *choice) *node { return &c.writeAt }, atLeader, atOther),
			pairwise.Over("rival at", func(c *choice) *node { return &c.rivalAt }, atLeader, atOther),
			pairwise.Over("fault", func(c *choice) *fault { return &c.fault }, d.faults()...),
			pairwise.Over("state", func(c *choice) *origin { return &c.origin }, origins...),
		},
		IsPossible: func(c choice) bool {
			lacksSession := (c.rival.isRetry || c.rival.isNext) && !c.write.InSession
			lacksFollower := c.fault.message.isForwarded() && c.writeAt == atLeader
			return !lacksSession && !lacksFollower
		},
	}
}
