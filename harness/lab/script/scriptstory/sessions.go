package scriptstory

import (
	"errors"
	"fmt"
	"slices"
)

// session is what a client remembers once it has made the move "connect".
type session struct {
	writes int      // how many it has numbered
	last   []string // the words of the latest, with its number
}

// inSession returns the words that a client's move stands for. "connect" opens a session. From then on
// the client's puts and deletes are numbered, and "retry" or "retry at NODE" repeats the latest.
func (p *player) inSession(client string, words []string) ([]string, error) {
	s := p.sessions[client]
	switch verb := words[0]; {
	case verb == "connect":
		p.sessions[client] = &session{}
		return slices.Concat([]string{"open", "leader", client}, words[1:]), nil
	case verb == "retry" && s == nil:
		return nil, fmt.Errorf("a retry needs a session, which “%s: connect” opens", client)
	case verb == "retry" && s.last == nil:
		return nil, errors.New(client + " has written nothing yet")
	case verb == "retry":
		return slices.Concat(s.last, []string{"at", "leader"}, words[1:]), nil
	case s != nil && (verb == "put" || verb == "delete") && p.world.Check(lineOf(words)) == nil:
		s.writes++
		s.last = append(words, fmt.Sprintf("as=%s/%d", client, s.writes))
		return s.last, nil
	}
	return words, nil
}
