package sharding

import (
	"cmp"
	"fmt"
	"net/http"
)

// nodeState is what a sender finds at one of a group's addresses.
type nodeState string

const (
	nodeIsDown  nodeState = "down"
	nodeFollows nodeState = "follower"
	nodeLeads   nodeState = "leader"
)

// addressOrder is what a sender finds at each of a group's addresses. It matters to a sender that tries one after
// another: a follower's 503 may come before the leader's lost answer, or after it.
type addressOrder [3]nodeState

var everyOrder = []addressOrder{
	{nodeIsDown, nodeFollows, nodeLeads},
	{nodeLeads, nodeFollows, nodeIsDown},
	{nodeFollows, nodeLeads, nodeIsDown},
	{nodeFollows, nodeIsDown, nodeLeads},
	{nodeLeads, nodeIsDown, nodeFollows},
	{nodeIsDown, nodeLeads, nodeFollows},
}

func (o addressOrder) String() string { return fmt.Sprintf("%s, %s, %s", o[0], o[1], o[2]) }

// setOrder makes every group show its nodes in an order, to the messages of one topic.
func (r *relay) setOrder(topic string, order addressOrder) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.orders[topic] = order
}

// orderOf returns the order that is set for a topic. If that is zero, each group has another.
func (r *relay) orderOf(topic string, group int) addressOrder {
	r.mu.Lock()
	defer r.mu.Unlock()
	return cmp.Or(r.orders[topic], everyOrder[group])
}

// addressHandler serves one of a group's addresses, for one sender.
func (r *relay) addressHandler(sender string, group, address int) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		msg := r.receive(req, sender, group)
		switch r.orderOf(msg.topic, group)[address] {
		case nodeIsDown:
			msg.deliver(w, lose, reply{})
		case nodeFollows:
			msg.deliver(w, sayNoLeader, reply{})
		case nodeLeads:
			r.forward(w, msg)
		}
	}
}
