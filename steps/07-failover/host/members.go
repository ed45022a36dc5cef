package host

import (
	"fmt"
	"net/http"
	"strings"

	"zeyrho/steps/01-map/kv"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	host06 "zeyrho/steps/06-catchup/host"
)

// listMembers answers GET /members.
func (a admin) listMembers(r *http.Request) (any, error) {
	var all []host05.Status
	err := a.host.Do(r.Context(), func() error {
		all = describeMembers(a.node)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// addMember answers POST /members, whose body is like {"id": 4, "peer": "HOST:PORT", "voter": true}. For an
// existing member, an omitted field keeps its value. A new member is a learner unless "voter" is true.
func (a admin) addMember(r *http.Request) (any, error) {
	m, err := host06.ReadMember(a.host, a.node.Catchup, r)
	if err != nil {
		return nil, err
	}
	answer, err := a.change(r, func() catchup.Change {
		voter := isVoter(a.node.Members.All(), m.ID)
		if m.Voter != nil {
			voter = *m.Voter
		}
		return catchup.Change{ID: m.ID, Peer: m.Peer, Voter: voter}
	})
	if err == nil {
		a.host.Transport.Name(m.ID, m.Peer)
	}
	return answer, err
}

// removeMember answers DELETE /members/{id}.
func (a admin) removeMember(r *http.Request) (any, error) {
	id, err := node.ParseID(strings.TrimPrefix(r.URL.Path, "/members/"))
	if err != nil {
		return nil, fmt.Errorf("%w member: %v", kv.ErrInvalid, err)
	}
	c := catchup.Change{ID: id, Gone: true}
	return a.change(r, func() catchup.Change { return c })
}

// change proposes a membership change, and responds once the change is committed. If an error occurs after
// the change was appended to the log, the outcome is unknown: the change may still be committed.
func (a admin) change(r *http.Request, what func() catchup.Change) (any, error) {
	propose := func() error { return a.node.Members.Change(what()) }
	if err := a.retry(r.Context(), propose); err != nil {
		return nil, tryLater(err)
	}
	if err := a.retry(r.Context(), a.node.Members.MayChange); err != nil {
		return nil, fmt.Errorf("%w: the change is in this node's log but may not be committed: %v", kv.ErrUnknown, err)
	}
	return a.listMembers(r)
}
