package wiretap

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// relay carries one connection from one node to another.
type relay struct {
	*Network
	from, to int
	dial     func() (net.Conn, error)
	sender   *stream
	receiver *stream // nil until there is something to pass on
}

func (r *relay) run() {
	defer func() {
		r.sender.close()
		if r.receiver != nil {
			r.receiver.close()
		}
	}()

	if !r.awaitFirstBytes() {
		r.sender.abortConnection()
		return
	}
	if r.dialect.IsForeign() {
		r.passUnparsed(errors.New("they are not POST " + raftwatch.Path + "NAME"))
		return
	}
	for {
		q, err := r.sender.readRequest()
		if err != nil {
			if !isHangUp(err) {
				r.passUnparsed(err)
			}
			return
		}
		if !r.forward(q) {
			return
		}
	}
}

// isHangUp reports whether err says that a connection has ended, and not that it carries something else
// than HTTP.
func isHangUp(err error) bool {
	_, broken := errors.AsType[*net.OpError](err)
	return broken || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// passUnparsed passes the rest of the connection on unread.
func (r *relay) passUnparsed(why error) {
	r.StopOnUnreadable(why)
	if !r.connect() {
		r.sender.abortConnection()
		return
	}

	var both sync.WaitGroup
	both.Go(func() { r.sender.copyTo(r.receiver) })
	both.Go(func() { r.receiver.copyTo(r.sender) })
	both.Wait()
}

// connect reports whether there is a connection to the receiver and makes one if there is none.
func (r *relay) connect() bool {
	if r.receiver == nil {
		r.receiver = r.newReceiver()
	}
	return r.receiver != nil
}

// newReceiver returns nil if the link is cut.
func (r *relay) newReceiver() *stream {
	conn, err := r.dial()
	if err != nil {
		return nil
	}
	return r.newStream(conn)
}

// forward carries a request and its response. It reports whether the connection goes on.
func (r *relay) forward(q request) bool {
	call, fate := r.record(q)
	if fate.RepeatAfter > 0 && (call.FromLeader() || call.Kind == raftwatch.RequestVote) { // only these are known to bear it
		go r.deliverDuplicate(q, call, fate.RepeatAfter)
	}
	if fate.Lose || fate.Abandon {
		r.hangUp()
	}
	if fate.Lose || !r.wait(fate.Delay, fate.Hold) {
		return false
	}

	if r.receiver != nil && r.receiver.hasEnded() { // servers close idle connections, and the sender could not see that
		r.receiver.close()
		r.receiver = nil
	}
	if !r.connect() {
		r.hangUp()
		return false
	}
	answer, reply, err := r.deliver(r.receiver, q, call)
	r.sample(q, answer, err)
	if err == nil && fate.OnResponse != nil {
		fate.OnResponse()
	}
	if reply != nil && fate.OnReply != nil {
		fate.OnReply(*reply)
	}
	if err != nil || fate.LoseReply || fate.Abandon {
		r.hangUp()
		return false
	}

	if reply != nil {
		if fate.OnAwaitedReply != nil && r.sender.isOpen() {
			fate.OnAwaitedReply()
		}
		call.RecordReplyArrived()
	}
	_, err = r.sender.conn.Write(answer.raw)
	if err == nil && answer.StatusCode == http.StatusSwitchingProtocols {
		r.passUnparsed(fmt.Errorf("their connection switches to %q", answer.Header.Get("Upgrade")))
		return false
	}
	return err == nil && !q.Close && !answer.Close
}

// hangUp breaks the sender's connection, because its message or the reply is lost. It takes a moment, as a real
// network would. Otherwise a node that repeats a failed call without a pause would starve the others.
func (r *relay) hangUp() {
	const pause = 20 * time.Millisecond
	r.wait(pause, nil)
	r.sender.abortConnection()
}

// record tells the watch about a request, and chooses its fate. The call is nil if the request is not
// a message, such as a client's request that a follower passes on.
func (r *relay) record(q request) (*raftwatch.Call, MessageFate) {
	path, body := r.dialect.Map.RequestToPages(q.URL.Path, q.body)
	name, isMessage := strings.CutPrefix(path, raftwatch.Path)
	if !isMessage || name == "" || r.samples != nil {
		return nil, r.fateOfForwarded(r.to)
	}
	r.dialect.learn(q.raw) // the connection may have begun with a client's request
	m, err := raftwatch.Read(name, body)
	if err != nil {
		r.StopOnUnreadable(err)
		return nil, MessageFate{}
	}
	call := r.RecordSent(r.from, r.to, m)
	call.Body = body
	return call, r.fateOf(call)
}

// deliver sends q and tells the watch about the reply. The reply is nil if there is none to read.
func (r *relay) deliver(to *stream, q request, call *raftwatch.Call) (response, *raftwatch.Reply, error) {
	if call != nil {
		call.RecordDelivery()
	}
	answer, err := to.roundTrip(q)
	if call == nil && err == nil && !answer.isSuccess() && strings.HasPrefix(q.URL.Path, raftwatch.Path) {
		r.RecordUnreadRefusal(r.to, q.URL.Path, answer.StatusCode, answer.body)
	}
	if call == nil || err != nil {
		return answer, nil, err
	}
	if !answer.isSuccess() {
		call.RecordHTTPError(answer.StatusCode, answer.body)
		return answer, nil, nil
	}

	reply, err := call.ReadReply(r.dialect.Map.ReplyToPages(q.URL.Path, answer.body))
	if err != nil && (call.FromLeader() || call.Kind == raftwatch.RequestVote) {
		r.StopOnUnreadable(err)
	}
	call.RecordReply(reply)
	if hear := r.observer.Load(); hear != nil {
		(*hear)(call, reply)
	}
	return answer, &reply, nil
}

// deliverDuplicate delivers a copy of q after a while, on a connection of its own. Nobody hears the reply.
func (r *relay) deliverDuplicate(q request, call *raftwatch.Call, after time.Duration) {
	if !r.wait(after, nil) {
		return
	}
	if to := r.newReceiver(); to != nil {
		defer to.close()
		r.deliver(to, q, call.Duplicate())
	}
}
