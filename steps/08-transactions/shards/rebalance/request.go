package rebalance

import (
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/strict"
)

// Request is the body of POST /move. It asks a group to run one phase of a move.
type Request struct {
	Move int   `json:"move"`
	Do   Phase `json:"do"`

	// The remaining fields are set only if Do is Plan.
	Group string `json:"group,omitempty"` // the group whose split point moves
	From  string `json:"from,omitempty"`  // the key at which that group's range will begin
	At    string `json:"at,omitempty"`    // the URLs of that group's nodes; needed only if the group is new
}

// Read parses the body of POST /move. Its errors wrap kv.ErrInvalid or mvcc.ErrTooLarge.
func Read(b []byte) (Request, error) {
	const form = `move: it must look like {"move": 1, "do": "plan", "group": "b", "from": "p"}, or like {"move": 1, "do": "freeze"} for freeze, copy, take, drop and done`

	var r Request
	if err := strict.Unmarshal(b, &r, form); err != nil {
		return r, err
	}
	if r.Move < 1 || r.Do.index() < 0 || !r.hasRightFields() {
		return r, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}
	if r.Do == Plan {
		return r, kv.CheckKey(r.From)
	}
	return r, nil
}

// hasRightFields reports whether r has the fields that its phase needs, and no others.
func (r Request) hasRightFields() bool {
	if r.Do == Plan {
		return r.Group != "" && r.From != ""
	}
	return r.goal() == Group{}
}

func (r Request) goal() Group { return Group{r.Group, r.From, r.At} }

// Finish completes the planned move m: it sends each remaining phase to the group that applies it. Any client may call
// Finish at any time, repeat it, or stop halfway. If a group refuses a phase because a later move has begun, the
// function send must return an error that wraps ErrTooLate.
func Finish(m Move, send func(Group, Request) error) error {
	for _, phase := range phases[1:] {
		err := send(m.Where(phase), Request{Move: m.Number(), Do: phase})
		if errors.Is(err, ErrTooLate) {
			return nil // a later move has begun, so somebody else has finished this move
		}
		if err != nil {
			return fmt.Errorf("move %d, %s: %w", m.Number(), phase, err)
		}
	}
	return nil
}
