//go:build starter

package replication

// So far, this node answers at once, with whatever it has.

// readState is what a node must know about itself so that reads never see time run backwards, in r.reading.
type readState struct{}

// answerReads answers the reads that can be answered now. The others wait. It is called at the end
// of every turn.
func (r *Replication) answerReads() {
	for _, q := range r.reads {
		var err error
		switch {
		case q.Level == Leader && !r.Leads:
			err = NotLeader(r.Leader())
		case r.Machine == nil:
			err = ErrNotYet
		default:
			q.View(r.Machine)
		}
		r.Out.Replies = append(r.Out.Replies, func() { q.Reply(r.ReadResult(err)) })
	}
	r.reads = nil
}

// ReadResult describes the state that this node would answer a read from now.
func (r *Replication) ReadResult(err error) ReadResult {
	return ReadResult{At: r.Log.At(r.LastApplied), Err: err}
}
