package scriptstory

import (
	"errors"
	"fmt"
	"slices"

	"zeyrho/harness/lab/script"
)

// inSession returns the words that a client's move stands for. "connect" opens a session. From then on
// the client's puts and deletes are numbered, and "retry" or "retry at NODE" repeats the latest. The numbers
// never start again, because the old session serves until a new one is open.
func (p *player) inSession(client string, words []string) ([]string, error) {
	last, isConnected := p.lastWrites[client]
	switch verb := words[0]; {
	case verb == "connect":
		p.lastWrites[client] = nil
		return slices.Concat([]string{"open", "leader", client}, words[1:]), nil
	case verb == "retry" && !isConnected:
		return nil, fmt.Errorf("a retry needs a session, which “%s: connect” opens", client)
	case verb == "retry" && last == nil:
		return nil, errors.New(client + " has written nothing yet")
	case verb == "retry":
		return slices.Concat(last, []string{"at", "leader"}, words[1:]), nil
	case isConnected && (verb == "put" || verb == "delete") && p.world.Check(script.Line{Words: words}) == nil:
		p.lastWrites[client] = append(words, fmt.Sprintf("as=%s/%d", client, p.requests[client]))
		return p.lastWrites[client], nil
	}
	return words, nil
}
