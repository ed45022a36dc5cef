// Package weekend is a right Raft with none of the habits of our pages.
//
// It counts nodes and indexes from 0 and has its own names. A node without peers never elects itself.
// A leader always sends its whole tail, so a follower commits up to the end of its log. A failed call is
// repeated without a pause.
package weekend

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	beat     = 40 * time.Millisecond
	patience = 350 * time.Millisecond
	none     = -1
)

// Config connects a node to the world.
type Config struct {
	Me, Nodes       int
	State, Snapshot []byte // what Persist was last called with

	Send       func(to int, name string, args, reply any) bool
	Persist    func(state, snapshot []byte)
	OnCommit   func(index int, command string)
	OnSnapshot func(index int, snapshot []byte)
}

type record struct {
	Term int
	Cmd  any
}

// durable is the state that survives a restart. Log begins after the entry at Base.
type durable struct {
	Term, VotedFor int
	Base, BaseTerm int
	Log            []record
}

// Node is one member of a cluster.
type Node struct {
	mu  sync.Mutex
	cfg Config
	durable
	snapshot []byte

	leads, campaigns bool
	deadline         time.Time
	commit           int
	next, match      []int
	retrying         []bool // whether a goroutine repeats its calls to that peer until one succeeds
}

// New starts a node.
func New(cfg Config) *Node {
	n := &Node{cfg: cfg, durable: durable{VotedFor: none, Base: none, BaseTerm: none}, snapshot: cfg.Snapshot, retrying: make([]bool, cfg.Nodes)}
	if cfg.State != nil {
		if err := json.Unmarshal(cfg.State, &n.durable); err != nil {
			panic(err)
		}
	}
	if n.commit = n.Base; n.Base != none {
		cfg.OnSnapshot(n.Base, n.snapshot)
	}
	n.resetTimer()
	go n.tick()
	return n
}

func (n *Node) persist() {
	state, _ := json.Marshal(n.durable)
	n.cfg.Persist(state, n.snapshot)
}

func (n *Node) last() int { return n.Base + len(n.Log) }

func (n *Node) termAt(index int) int {
	if index == n.Base {
		return n.BaseTerm
	}
	return n.Log[index-n.Base-1].Term
}

func (n *Node) resetTimer() { n.deadline = time.Now().Add(patience + rand.N(patience)) }

// see adopts a later term.
func (n *Node) see(term int) {
	if term > n.Term {
		n.Term, n.VotedFor, n.leads, n.campaigns = term, none, false, false
		n.persist()
	}
}

func (n *Node) forPeers(f func(peer int)) {
	for peer := range n.cfg.Nodes {
		if peer != n.cfg.Me {
			go f(peer)
		}
	}
}

func (n *Node) tick() {
	for range time.Tick(beat) {
		n.mu.Lock()
		if n.leads {
			n.resetTimer()
			n.forPeers(n.push)
		} else if time.Now().After(n.deadline) {
			n.campaign()
		}
		n.mu.Unlock()
	}
}

// call sends a message without the lock. It reports whether a reply came in the term of the message.
func (n *Node) call(peer int, name string, args, reply any, replyTerm *int) bool {
	term := n.Term
	n.mu.Unlock()
	ok := n.cfg.Send(peer, name, args, reply)
	n.mu.Lock()
	if ok {
		n.see(*replyTerm)
	}
	return ok && n.Term == term
}

// VoteArgs asks for a vote.
type VoteArgs struct{ Term, Who, LastIndex, LastTerm int }

// VoteReply answers VoteArgs.
type VoteReply struct {
	Term    int
	Granted bool
}

func (n *Node) campaign() {
	n.Term, n.VotedFor, n.campaigns = n.Term+1, n.cfg.Me, true
	n.persist()
	n.resetTimer()
	args, votes := VoteArgs{n.Term, n.cfg.Me, n.last(), n.termAt(n.last())}, 1
	n.forPeers(func(peer int) {
		n.mu.Lock()
		defer n.mu.Unlock()
		for n.campaigns && n.Term == args.Term {
			var reply VoteReply
			if !n.call(peer, "Vote", args, &reply, &reply.Term) {
				continue
			}
			if reply.Granted && n.campaigns {
				if votes++; votes > n.cfg.Nodes/2 {
					n.lead()
				}
			}
			return
		}
	})
}

func (n *Node) lead() {
	n.leads, n.campaigns = true, false
	n.next, n.match = slices.Repeat([]int{n.last() + 1}, n.cfg.Nodes), slices.Repeat([]int{none}, n.cfg.Nodes)
	n.forPeers(n.push)
}

// Vote handles VoteArgs.
func (n *Node) Vote(args *VoteArgs, reply *VoteReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.see(args.Term)
	reply.Term = n.Term
	own := n.termAt(n.last())
	upToDate := args.LastTerm > own || args.LastTerm == own && args.LastIndex >= n.last()
	if args.Term == n.Term && (n.VotedFor == none || n.VotedFor == args.Who) && upToDate {
		n.VotedFor, reply.Granted = args.Who, true
		n.persist()
		n.resetTimer()
	}
}

// IsLeader reports whether the node leads.
func (n *Node) IsLeader() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leads
}

// Submit appends a command, and reports whether the node leads.
func (n *Node) Submit(command any) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.leads {
		n.Log = append(n.Log, record{n.Term, command})
		n.persist()
		n.forPeers(n.push)
	}
	return n.leads
}

// ReplicateArgs carries everything after PrevIndex.
type ReplicateArgs struct {
	Term, Leader        int
	PrevIndex, PrevTerm int
	Records             []record
	CommitIndex         int
}

// ReplicateReply answers ReplicateArgs.
type ReplicateReply struct {
	Term       int
	OK         bool
	RetryIndex int // where to go on after a refusal
}

// push sends a peer what it lacks. One goroutine for each peer goes on until the peer has accepted it.
func (n *Node) push(peer int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.leads || n.pushOnce(peer) || n.retrying[peer] {
		return
	}
	n.retrying[peer] = true
	for n.leads && !n.pushOnce(peer) {
	}
	n.retrying[peer] = false
}

func (n *Node) pushOnce(peer int) (accepted bool) {
	if n.next[peer] <= n.Base {
		args := SnapshotArgs{n.Term, n.Base, n.BaseTerm, n.snapshot}
		var reply SnapshotReply
		if accepted = n.call(peer, "SendSnapshot", args, &reply, &reply.Term); accepted {
			n.acknowledge(peer, args.SnapIndex)
		}
		return accepted
	}

	prev := n.next[peer] - 1
	args := ReplicateArgs{n.Term, n.cfg.Me, prev, n.termAt(prev), slices.Clone(n.Log[prev-n.Base:]), n.commit}
	var reply ReplicateReply
	if !n.call(peer, "Replicate", args, &reply, &reply.Term) {
		return false
	}
	if reply.OK {
		n.acknowledge(peer, prev+len(args.Records))
	} else {
		n.next[peer] = max(n.match[peer]+1, min(reply.RetryIndex, prev))
	}
	return reply.OK
}

func (n *Node) acknowledge(peer, index int) {
	n.match[peer] = max(n.match[peer], index)
	n.next[peer] = n.match[peer] + 1
	n.match[n.cfg.Me] = n.last()
	onQuorum := slices.Sorted(slices.Values(n.match))[(n.cfg.Nodes-1)/2]
	if onQuorum > n.commit && n.termAt(onQuorum) == n.Term {
		n.commitUpTo(onQuorum)
	}
}

func (n *Node) commitUpTo(index int) {
	for n.commit < index {
		n.commit++
		n.cfg.OnCommit(n.commit, n.Log[n.commit-n.Base-1].Cmd.(string))
	}
}

// follow reports whether a leader's term is current.
func (n *Node) follow(term int) bool {
	n.see(term)
	if term == n.Term {
		n.campaigns = false
		n.resetTimer()
	}
	return term == n.Term
}

// Replicate handles ReplicateArgs.
func (n *Node) Replicate(args *ReplicateArgs, reply *ReplicateReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	current := n.follow(args.Term)
	reply.Term, reply.RetryIndex = n.Term, n.commit+1
	if !current || args.PrevIndex > n.last() || args.PrevIndex > n.Base && n.termAt(args.PrevIndex) != args.PrevTerm {
		return
	}
	for i, r := range args.Records {
		index := args.PrevIndex + 1 + i
		if index > n.Base && (index > n.last() || n.termAt(index) != r.Term) {
			n.Log = append(n.Log[:index-n.Base-1], args.Records[i:]...)
			n.persist()
			break
		}
	}
	n.commitUpTo(min(args.CommitIndex, n.last()))
	reply.OK = true
}

// SnapshotArgs carries the leader's snapshot.
type SnapshotArgs struct {
	Term, SnapIndex, SnapTerm int
	Data                      []byte
}

// SnapshotReply answers SnapshotArgs, as in the paper.
type SnapshotReply struct{ Term int }

// SendSnapshot handles SnapshotArgs.
func (n *Node) SendSnapshot(args *SnapshotArgs, reply *SnapshotReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	current := n.follow(args.Term)
	reply.Term = n.Term
	if !current || args.SnapIndex <= n.commit {
		return
	}
	var kept []record
	if args.SnapIndex <= n.last() && n.termAt(args.SnapIndex) == args.SnapTerm {
		kept = n.Log[args.SnapIndex-n.Base:]
	}
	n.Log, n.Base, n.BaseTerm, n.snapshot, n.commit = kept, args.SnapIndex, args.SnapTerm, args.Data, args.SnapIndex
	n.persist()
	n.cfg.OnSnapshot(n.Base, n.snapshot)
}

// Trim replaces the entries up to index with a snapshot.
func (n *Node) Trim(index int, snapshot []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if index > n.Base {
		n.Log, n.Base, n.BaseTerm, n.snapshot = slices.Clone(n.Log[index-n.Base:]), index, n.termAt(index), snapshot
		n.persist()
	}
}
