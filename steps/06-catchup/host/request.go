package host

import (
	"encoding/json/v2"
	"fmt"
	"io"
	"net/http"

	"zeyrho/steps/01-map/kv"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/support/saved"
)

// MemberRequest is the body of POST /members.
type MemberRequest struct {
	ID    node.ID `json:"id"`
	Peer  string  `json:"peer"`  // where the node listens for its peers, as HOST:PORT; "" means no change
	Voter *bool   `json:"voter"` // whether the node should be a voter; nil means no change. Step 06 ignores it, since it adds only learners
}

// ReadMember reads and checks the body of POST /members.
func ReadMember(h *host05.Host, c *catchup.Catchup, r *http.Request) (MemberRequest, error) {
	var m MemberRequest
	if err := m.read(r.Body); err != nil {
		return m, fmt.Errorf(`%w: the body must look like {"id": 4, "peer": "HOST:PORT"}: %v`, kv.ErrInvalid, err)
	}
	switch {
	case m.Peer == "":
		return m, nil
	case !host05.IsDialable(m.Peer):
		return m, fmt.Errorf("%w peer %.80q: it must be the HOST:PORT at which %v listens for other nodes", kv.ErrInvalid, m.Peer, m.ID)
	}
	return m, h.Do(r.Context(), func() error { return m.checkAddressIsFree(h, c) })
}

// read decodes the JSON in body into m. It refuses a misspelt or repeated field, which would otherwise
// be silently ignored.
func (m *MemberRequest) read(body io.Reader) error {
	const maxBody = 1 << 10
	text, err := io.ReadAll(io.LimitReader(body, maxBody+1))
	if err != nil {
		return err
	}
	if len(text) > maxBody {
		return fmt.Errorf("it is longer than %d bytes", maxBody)
	}
	text, err = saved.Decode(text)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, m, json.RejectUnknownMembers(true))
}

// checkAddressIsFree returns an error if another node listens at m.Peer. It must be called on the node's loop.
func (m *MemberRequest) checkAddressIsFree(h *host05.Host, c *catchup.Catchup) error {
	taken := map[string]node.ID{h.Flags.Peers[c.Replica.Self]: c.Replica.Self, h.Flags.PeerListen: c.Replica.Self}
	for _, f := range c.Replication.Followers {
		taken[h.Transport.Peer(f.ID).Address] = f.ID
	}
	if other := taken[m.Peer]; other != 0 && other != m.ID {
		return fmt.Errorf("%v already listens for other nodes at %s", other, m.Peer)
	}
	return nil
}
