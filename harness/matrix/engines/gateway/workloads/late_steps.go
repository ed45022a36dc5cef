package workloads

import (
	"errors"
	"slices"

	"zeyrho/steps/03-server/client"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// overtakeCopy lets a copy reach the log after its move has ended. A node runs one copy at a time, so holding
// up a request is not enough: the next mover waits for it. The drill therefore also plays a node that
// has fetched the keys, lost the lead, and won it back.
func (d *moveDrill) overtakeCopy() {
	d.sendStepsBefore(rebalance.Copy)
	destination := d.move.Where(rebalance.Copy)
	own, err := d.reportOf(destination, false)
	must(err)
	late, err := rebalance.Check(own.State, rebalance.Request{Move: d.move.Number(), Do: rebalance.Copy}, d.reportOf)
	must(err)

	d.overtake(rebalance.Copy, "/layout/transit")
	_, err = d.world.Log(destination.Name, machine.Request{Change: late.Record()})
	must(err)
	if len(late.Items) > 0 {
		d.tell("a late copy with old values reaches the log")
	}
	d.world.ExpectSettled()
}

// reportOf is a rebalance.Ask.
func (d *moveDrill) reportOf(g rebalance.Group, withItems bool) (report rebalance.Report, err error) {
	const limit = 1 << 20 // the drill's keys and values are tiny
	path := "/layout"
	if withItems {
		path = "/layout/transit"
	}
	err = d.groupClients[g.Name].Fetch(d.ctx, path, limit, &report)
	return report, err
}

func (d *moveDrill) overtakeDrop() {
	d.sendStepsBefore(rebalance.Drop)
	d.overtake(rebalance.Drop, "/layout")
}

func (d *moveDrill) sendStepsBefore(step rebalance.Phase) {
	must(d.send(moveSteps[:slices.Index(moveSteps, step)]...))
}

// overtake holds up a step after its group has asked at path whether it is due. Meanwhile another
// mover finishes the move, a key changes, and the next move may take place.
func (d *moveDrill) overtake(step rebalance.Phase, path string) {
	var err error
	late := d.world.LeaderClient(d.move.Where(step).At, client.Config{})
	request := rebalance.Request{Move: d.move.Number(), Do: step}
	d.tell("a %s is held up", step)
	d.world.Overtake(path, func() {
		_, _ = late.Post(d.ctx, "/move", request) // it may be refused or not, but must change nothing
	}, func() {
		err = errors.Join(d.finish(), d.rewrite(d.move.Span.From))
		if err == nil && d.world.Rand.IntN(3) > 0 {
			err = errors.Join(d.planAny(), d.finish())
		}
	})
	d.tell("the %s of move %d is let go", step, request.Move)
	must(err)
	d.world.ExpectSettled()
}
