package heldwrites

import (
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/real"
)

// linkHold is the hold for a store whose messages cannot be read. It stops all bytes from the leader, or all
// bytes to it, which include the requests that followers forward. Only the clients show how far a write has come.
type linkHold struct {
	*test
	fault
	leader  int
	repairs []func()
}

func (t *test) holdLinks(f fault) hold {
	h := &linkHold{test: t, fault: f, leader: t.Leader}
	if f.message != commitNotice {
		h.freeze()
	}
	return h
}

func (h *linkHold) freeze() {
	requestsOn, repliesOn := h.LinksFrom(h.leader), h.LinksTo(h.leader)
	if h.message.isReply() {
		requestsOn, repliesOn = repliesOn, requestsOn
	}
	h.repairs = []func(){
		h.FaultLinks("requests are held", requestsOn, func(p *real.Proxy) { p.Freeze(real.ToServer) }),
		h.FaultLinks("replies are held", repliesOn, func(p *real.Proxy) { p.Freeze(real.ToClient) }),
	}
}

func (h *linkHold) await(writes calls) calls {
	if h.message == commitNotice {
		defer h.freeze()
		if !h.R.HoldsWithin(rig.ClientTimeout, writes.haveEnded) {
			return nil
		}
		return writes
	}
	h.R.HoldsWithin(time.Second, writes.areSent)
	h.R.Sleep(timeToAct)
	return writes
}

func (h *linkHold) release() {
	if h.fate != delivered && h.fate != leaderDeposed {
		h.BreakLinks(h.leader)
	}
	for _, repair := range h.repairs {
		repair()
	}
}

// deliverStragglers has none to deliver: a link keeps its bytes in order.
func (*linkHold) deliverStragglers() {}
