package main

// Session remembers a client's last write. One is enough: a client sends them one at a time.
type Session struct {
	Seq    int
	Result Result
}

// ApplyOnce makes retries harmless. A client that gets no answer cannot tell whether its
// request or the reply was lost, so it sends the same command again, with the same Seq.
func (s *Store) ApplyOnce(cmd Command) Result {
	if cmd.Seq == 0 { // a read, or a client without a session
		return s.Apply(cmd)
	}
	last, known := s.Sessions[cmd.Session]
	switch {
	case !known:
		return Result{Status: NoSession}
	case cmd.Seq < last.Seq: // a straggler: its client has moved on
		return Result{Status: Superseded}
	case cmd.Seq == last.Seq: // a retry: repeat the answer, not the write
		return last.Result
	}
	result := s.Apply(cmd)
	if result.Status != WrongGroup { // not an answer: the client will ask again
		s.Sessions[cmd.Session] = Session{Seq: cmd.Seq, Result: result}
	}
	return result
}

// ExecuteInGroup is Execute for a store in which another group may have opened the session.
func (n *Node) ExecuteInGroup(cmd Command) Result {
	if startedAs() == shardMap && writesPlan(cmd) {
		return Result{Status: BadRequest}
	}
	if cmd.Seq > 0 && cmd.Session == "" { // all clients that have no name yet would share one session
		return Result{Status: NoSession}
	}
	result := n.Execute(cmd)
	if result.Status != NoSession || group == "" {
		return result
	}
	if opened := n.Execute(Command{Op: "open", Session: cmd.Session}); opened.Status != OK {
		return opened
	}
	return n.Execute(cmd)
}
