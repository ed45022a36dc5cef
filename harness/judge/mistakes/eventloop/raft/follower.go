package raft

// follow reports whether a leader of term is still the leader, and if so, follows it.
func (n *Node[A]) follow(term int) bool {
	n.seeTerm(term)
	if term < n.log.Term || n.role == leader {
		return false
	}
	n.role = follower
	n.postponeElection()
	return true
}

func (n *Node[A]) onAppendRequest(r AppendRequest) Response {
	if !n.follow(r.Term) {
		return Response{}
	}
	if !n.log.matches(r.PrevLogIndex, r.PrevLogTerm) {
		return n.conflictAt(r.PrevLogIndex)
	}
	for i, e := range r.Entries {
		if !n.log.matches(e.Index, e.Term) { // only then: a request that was overtaken must not shorten the log
			n.log.put(r.Entries[i:]...)
			break
		}
	}
	n.commit = max(n.commit, min(r.LeaderCommit, r.PrevLogIndex+len(r.Entries)))
	return Response{Success: true}
}

// conflictAt returns a refusal that lets the leader skip a whole term.
func (n *Node[A]) conflictAt(index int) Response {
	if last := n.log.last().Index; index > last {
		return Response{ConflictIndex: last + 1}
	}
	term := n.log.at(index).Term
	for index-1 > n.commit && n.log.at(index-1).Term == term {
		index--
	}
	return Response{ConflictTerm: term, ConflictIndex: index}
}

func (n *Node[A]) onSnapshotRequest(r SnapshotRequest) Response {
	if !n.follow(r.Term) {
		return Response{}
	}
	if r.LastIncluded.Index > n.commit {
		n.log.startFrom(r.LastIncluded)
		n.commit = r.LastIncluded.Index
	}
	return Response{Success: true}
}
