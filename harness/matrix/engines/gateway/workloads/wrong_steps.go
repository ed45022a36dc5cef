package workloads

import (
	"context"
	"fmt"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// wrongStep is a request of a mover who is wrong: any step, to any group, perhaps with another move's
// number or a made-up plan. A group may accept or refuse it, but no key may come to harm.
type wrongStep struct {
	rebalance.Request
	to rebalance.Group
}

// drawWrongStep draws a wrongStep for the time of move n.
func drawWrongStep(w *gateway.Deployment, keys []string, n int) wrongStep {
	b := wrongStep{to: rebalance.Group(pick(w.Rand, w.Groups[0], w.Groups[1], w.Spare))}
	b.Move = n + pick(w.Rand, 0, 0, 0, 0, 0, 0, -1, 1, 2)
	b.Do = pick(w.Rand, moveSteps...)
	if w.Rand.IntN(5) == 0 {
		b.Move += w.Rand.IntN(2)
		b.Do, b.From = rebalance.Plan, pick(w.Rand, keys...)
		b.Group = pick(w.Rand, w.Groups[0].Name, w.Groups[1].Name, w.Spare.Name, "nobody")
		b.At = pick(w.Rand, "", w.Groups[1].At, w.Spare.At, w.Spare.At)
	}
	return b
}

func (b wrongStep) String() string {
	text := fmt.Sprintf("%s of move %d to %s", b.Do, b.Move, b.to.Name)
	if b.Do == rebalance.Plan {
		text += fmt.Sprintf(" (%s begins at %q, and is at %q)", b.Group, b.From, b.At)
	}
	return text
}

// send sends b once.
func (b wrongStep) send(ctx context.Context, w *gateway.Deployment) error {
	kvClient := w.LeaderClient(b.to.At, client.Config{Attempts: 1})
	defer kvClient.Close()
	_, err := kvClient.Post(ctx, "/move", b.Request)
	return err
}

// sendWrongSteps lets a mover who is wrong loose on a move that has got anywhere. Most of its steps go to
// the right group, which then has to find out whether they are due.
func (d *moveDrill) sendWrongSteps() {
	d.sendSome()

	w := d.world
	for range 16 {
		b := drawWrongStep(w, d.keys, d.move.Number())
		if w.Rand.IntN(4) > 0 {
			b.to = d.move.Where(b.Do)
		}
		if b.send(d.ctx, w) != nil {
			continue
		}

		d.tell("a wrong mover's %v is accepted", b)
		w.ExpectOneServer(d.keys)
		must(d.askForMove())
		if w.Rand.IntN(4) == 0 {
			d.useKeys()
		}
	}
}
