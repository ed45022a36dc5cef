package raftrules

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// raft is the Raft of stage 08, for a store that keeps the first value of each key. It makes each decision through the
// field do, so that a test can replace that decision with a mistake.
type raft struct {
	*process
	do   decisions
	id   int
	disk *disk
	rng  *rand.Rand

	role           role
	term, votedFor int
	votes          int
	deadline       time.Time
	followers      []*follower

	log         []entry // the first entry holds the snapshot
	commitIndex int
	value       string           // the state machine: key=value; for each key that was written
	waiting     map[int]chan int // clients, by the index of their entry

	timeout       time.Duration // the shortest election timeout
	snapshotEvery int
}

type role int

const (
	following role = iota
	campaigning
	leading
)

type follower struct {
	id                    int
	addr                  string
	nextIndex, matchIndex int
}

type entry struct {
	Index, Term int
	Key, Value  string // a read has no Value; in a snapshot, Value is the state machine
	Serial      int    `json:",omitempty"` // a further field, for entries_test.go
}

type appendArgs struct {
	envelope
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []entry
	HasData                                       bool `json:",omitempty"` // see TestAMessageWithEntriesIsNotMadeFromAHeartbeat
}

func (a appendArgs) end() int { return a.PrevLogIndex + len(a.Entries) }

type snapshotArgs struct {
	envelope
	Term         int
	LastIncluded entry
}

type voteArgs struct {
	envelope
	Term, CandidateID, LastLogIndex, LastLogTerm int
}

type reply struct {
	envelope
	hints
	Term    int
	Success bool
}

// decisions holds what a mistake can replace. Each begins as the method of the same name.
type decisions struct {
	handler                                http.Handler
	start, saveVote, saveLog               func()
	follow                                 func(term int) bool
	observe                                func(term int)
	onAppend                               func(appendArgs) reply
	matches                                func(appendArgs) bool
	store, learnCommit                     func(appendArgs)
	onSnapshot                             func(snapshotArgs) reply
	install                                func(entry)
	compact, advanceCommit, releaseClients func()
	mayCommit                              func(index int) bool
	answer                                 func(client chan int, status int)
	propose                                func(command entry, client chan int)
	replicate, sendSnapshot, sendHeartbeat func(*follower)
	nextAppend                             func(*follower) appendArgs
	onAppendReply                          func(*follower, appendArgs, reply)
	call                                   func(*follower, raftwatch.Kind, any) (reply, bool)
	tick, campaign, countVote, lead        func()
	voteRequest                            func() voteArgs
	requestVotes                           func(voteArgs)
	isVote                                 func(args voteArgs, r reply, sameTerm bool) bool
	onVoteRequest                          func(voteArgs) reply
	isUpToDate                             func(voteArgs) bool
}

func newRaft(p *process, id int, followers []*follower, d *disk, rng *rand.Rand) *raft {
	n := &raft{
		process: p, id: id, followers: followers, disk: d, rng: rng, waiting: map[int]chan int{},
		timeout: 400 * time.Millisecond, snapshotEvery: 100,
	}
	n.do = decisions{
		n, n.start, n.saveVote, n.saveLog, n.follow, n.observe, n.onAppend, n.matches, n.store, n.learnCommit,
		n.onSnapshot, n.install, n.compact, n.advanceCommit, n.releaseClients, n.mayCommit, n.answer, n.propose,
		n.replicate, n.sendSnapshot, n.sendHeartbeat, n.nextAppend, n.onAppendReply, n.call,
		n.tick, n.campaign, n.countVote, n.lead, n.voteRequest, n.requestVotes, n.isVote, n.onVoteRequest, n.isUpToDate,
	}
	return n
}

func (n *raft) start() {
	n.term, n.votedFor, n.log = n.disk.term, n.disk.votedFor, slices.Clone(n.disk.log)
	n.value, n.commitIndex = n.log[0].Value, n.log[0].Index
	n.resetTimer()
	n.every(10*time.Millisecond, n.do.tick)
	for _, f := range n.followers {
		n.every(10*time.Millisecond, func() {
			if n.role == leading && f.matchIndex < n.lastIndex() {
				n.do.replicate(f)
			}
		})
		n.every(50*time.Millisecond, func() {
			if n.role == leading {
				n.after(0, func() { n.do.sendHeartbeat(f) })
			}
		})
	}
}

func (n *raft) saveVote() { n.disk.term, n.disk.votedFor = n.term, n.votedFor }
func (n *raft) saveLog()  { n.disk.log = slices.Clone(n.log) }

func (n *raft) firstIndex() int          { return n.log[0].Index }
func (n *raft) lastIndex() int           { return n.firstIndex() + len(n.log) - 1 }
func (n *raft) at(index int) entry       { return n.log[index-n.firstIndex()] }
func (n *raft) quorum() int              { return (len(n.followers)+1)/2 + 1 }
func (n *raft) reply(success bool) reply { return reply{Term: n.term, Success: success} }

func (n *raft) has(index, term int) bool {
	return index <= n.firstIndex() || index <= n.lastIndex() && n.at(index).Term == term
}

// replaceFrom puts entries into the log, in place of everything from index on.
func (n *raft) replaceFrom(index int, entries ...entry) {
	n.log = append(n.log[:index-n.firstIndex()], entries...)
	n.do.saveLog()
}

func (n *raft) resetTimer() {
	n.deadline = time.Now().Add(n.timeout + time.Duration(n.rng.Int64N(int64(n.timeout))))
}

func (n *raft) observe(term int) {
	if term > n.term {
		n.role, n.term, n.votedFor = following, term, 0
		n.do.saveVote()
		n.do.releaseClients()
	}
}

func (n *raft) releaseClients() { n.answerAll(http.StatusInternalServerError) }

func (n *raft) answerAll(status int) {
	for _, client := range n.waiting {
		n.answer(client, status)
	}
	clear(n.waiting)
}

func (n *raft) answer(client chan int, status int) {
	select {
	case client <- status:
	default:
	}
}

// The follower.

func (n *raft) follow(term int) bool {
	if term < n.term {
		return false
	}
	n.do.observe(term)
	n.role = following
	n.resetTimer()
	return true
}

func (n *raft) onAppend(a appendArgs) reply {
	if !n.do.follow(a.Term) || !n.do.matches(a) {
		return n.reply(false)
	}
	n.do.store(a)
	n.do.learnCommit(a)
	return n.reply(true)
}

func (n *raft) matches(a appendArgs) bool { return n.has(a.PrevLogIndex, a.PrevLogTerm) }

func (n *raft) store(a appendArgs) {
	if i := slices.IndexFunc(a.Entries, func(e entry) bool { return !n.has(e.Index, e.Term) }); i >= 0 {
		n.replaceFrom(min(a.Entries[i].Index, n.lastIndex()+1), a.Entries[i:]...)
	}
}

func (n *raft) learnCommit(a appendArgs) { n.commit(min(a.LeaderCommit, a.end())) }

func (n *raft) onSnapshot(a snapshotArgs) reply {
	if !n.do.follow(a.Term) {
		return n.reply(false)
	}
	if !n.has(a.LastIncluded.Index, a.LastIncluded.Term) {
		n.do.install(a.LastIncluded)
	}
	return n.reply(true)
}

func (n *raft) install(snapshot entry) {
	n.log, n.value, n.commitIndex = []entry{snapshot}, snapshot.Value, snapshot.Index
	n.do.saveLog()
}

func (n *raft) commit(index int) {
	for n.commitIndex < index {
		n.commitIndex++
		status := n.apply(n.at(n.commitIndex))
		if client := n.waiting[n.commitIndex]; client != nil {
			delete(n.waiting, n.commitIndex)
			n.do.answer(client, status)
		}
	}
	if n.commitIndex-n.firstIndex() >= n.snapshotEvery {
		n.do.compact()
	}
}

func (n *raft) apply(e entry) (status int) {
	switch {
	case strings.Contains(n.value, e.Key+"="):
	case e.Value == "":
		return http.StatusNotFound
	default:
		n.value += e.Key + "=" + e.Value + ";"
	}
	return http.StatusOK
}

// lookUp returns the value of a key.
func (n *raft) lookUp(key string) string {
	_, rest, _ := strings.Cut(n.value, key+"=")
	value, _, _ := strings.Cut(rest, ";")
	return value
}

func (n *raft) compact() {
	n.log = n.log[n.commitIndex-n.firstIndex():]
	n.log[0].Value = n.value
	n.do.saveLog()
}

// The leader.

func (n *raft) propose(command entry, client chan int) {
	if n.role != leading {
		client <- http.StatusServiceUnavailable
		return
	}
	index := n.lastIndex() + 1
	command.Index, command.Term = index, n.term
	n.replaceFrom(index, command)
	n.waiting[index] = client
	n.do.advanceCommit()
}

func (n *raft) call(f *follower, kind raftwatch.Kind, args any) (r reply, sameTerm bool) {
	term := n.term
	r, ok := n.rpc(f.addr, kind, args)
	n.do.observe(r.Term)
	return r, ok && n.term == term
}

func (n *raft) replicate(f *follower) {
	if f.nextIndex <= n.firstIndex() {
		n.do.sendSnapshot(f)
		return
	}
	a := n.do.nextAppend(f)
	if r, ok := n.do.call(f, raftwatch.AppendEntries, a); ok {
		n.do.onAppendReply(f, a, r)
	}
}

func (n *raft) nextAppend(f *follower) appendArgs {
	prev := f.nextIndex - 1
	entries := slices.Clone(n.log[f.nextIndex-n.firstIndex():])
	return appendArgs{Term: n.term, PrevLogIndex: prev, PrevLogTerm: n.at(prev).Term, LeaderCommit: n.commitIndex, Entries: entries}
}

func (n *raft) onAppendReply(f *follower, a appendArgs, r reply) {
	if !r.Success {
		f.nextIndex = max(1, f.nextIndex-64)
		return
	}
	f.matchIndex, f.nextIndex = a.end(), a.end()+1
	n.do.advanceCommit()
}

func (n *raft) sendSnapshot(f *follower) {
	a := snapshotArgs{Term: n.term, LastIncluded: n.log[0]}
	if r, ok := n.do.call(f, raftwatch.InstallSnapshot, a); ok && r.Success {
		f.matchIndex, f.nextIndex = a.LastIncluded.Index, a.LastIncluded.Index+1
	}
}

func (n *raft) sendHeartbeat(f *follower) {
	if n.role != leading {
		return
	}
	a := appendArgs{Term: n.term, LeaderCommit: n.commitIndex}
	if f.matchIndex >= n.firstIndex() && f.matchIndex <= n.lastIndex() {
		a.PrevLogIndex, a.PrevLogTerm = f.matchIndex, n.at(f.matchIndex).Term
	}
	n.do.call(f, raftwatch.AppendEntries, a)
}

func (n *raft) advanceCommit() {
	for index := n.commitIndex + 1; index <= n.lastIndex(); index++ {
		if n.do.mayCommit(index) {
			n.commit(index)
		}
	}
}

func (n *raft) mayCommit(index int) bool {
	return n.copies(index) >= n.quorum() && n.at(index).Term == n.term
}

func (n *raft) copies(index int) int {
	count := 1
	for _, f := range n.followers {
		if f.matchIndex >= index {
			count++
		}
	}
	return count
}

// Elections.

func (n *raft) tick() {
	if n.role == leading {
		n.resetTimer()
	} else if time.Now().After(n.deadline) {
		n.do.campaign()
	}
}

func (n *raft) campaign() {
	n.role, n.term, n.votedFor, n.votes = campaigning, n.term+1, n.id, 0
	n.do.saveVote()
	n.resetTimer()
	n.do.requestVotes(n.do.voteRequest())
	n.do.countVote()
}

func (n *raft) voteRequest() voteArgs {
	return voteArgs{Term: n.term, CandidateID: n.id, LastLogIndex: n.lastIndex(), LastLogTerm: n.at(n.lastIndex()).Term}
}

func (n *raft) requestVotes(a voteArgs) {
	for _, f := range n.followers {
		n.after(0, func() { n.requestVote(f, a) })
	}
}

func (n *raft) requestVote(f *follower, a voteArgs) {
	if r, sameTerm := n.do.call(f, raftwatch.RequestVote, a); n.do.isVote(a, r, sameTerm) {
		n.do.countVote()
	}
}

func (n *raft) isVote(a voteArgs, r reply, _ bool) bool {
	return r.Success && n.role == campaigning && n.term == a.Term
}

func (n *raft) countVote() {
	n.votes++
	if n.votes == n.quorum() {
		n.do.lead()
	}
}

func (n *raft) lead() {
	n.role = leading
	for _, f := range n.followers {
		f.nextIndex, f.matchIndex = n.lastIndex()+1, 0
	}
}

func (n *raft) onVoteRequest(a voteArgs) reply {
	n.do.observe(a.Term)
	free := n.votedFor == 0 || n.votedFor == a.CandidateID
	if a.Term < n.term || !free || !n.do.isUpToDate(a) {
		return n.reply(false)
	}
	n.votedFor = a.CandidateID
	n.do.saveVote()
	n.resetTimer()
	return n.reply(true)
}

func (n *raft) isUpToDate(a voteArgs) bool {
	return !entryAt(a.LastLogIndex, a.LastLogTerm).Before(entryAt(n.lastIndex(), n.at(n.lastIndex()).Term))
}
