package membership

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/internal/judge/parts/script"
)

// counter is a key that several clients increment with compare-and-set, so no two may write the same number.
type counter struct {
	mu      sync.Mutex
	writers map[int]int // for each number that was acknowledged, the node that did so
	highest int
}

// churn has an operator add and remove nodes, whether or not the last change has ended. Meanwhile the network is
// split, and nodes lose power.
func churn(s *script.Script) {
	const rounds, clients, leastChanges, leastIncrements = 14, 3, 3, 20
	c := start(s, 5, 3)
	ctr := &counter{writers: map[int]int{}}
	var stop atomic.Bool
	var counting sync.WaitGroup
	defer counting.Wait()
	defer stop.Store(true)
	for i := range clients {
		counting.Go(func() {
			for node := i + 1; !stop.Load() && !s.Over(); s.Sleep(20 * time.Millisecond) {
				if !c.increment(ctr, node) {
					node = node%c.g.Nodes + 1
				}
			}
		})
	}

	changes, failures := 0, 0
	for round := 0; round < rounds && !s.Over(); round++ {
		c.disturb()
		list := c.randomChange()
		if c.AskAmong(c.g, c.g.All(), c.setMembers(list), 2*commitTime).Status == http.StatusOK {
			c.members, failures = list, 0
			changes++
			c.Sleep(newsTime)
		} else if failures++; failures == 2 {
			c.startOver()
			c.change(list)
			changes, failures = changes+1, 0
		}
	}
	c.startOver()
	stop.Store(true)
	counting.Wait()

	majority := c.members[:len(c.members)/2+1]
	c.settle()
	c.Split(c.g, majority)
	c.serves(majority...)
	c.checkRead(c.AskAmong(c.g, majority, script.Get("count"), c.Limit()), ctr.highest, majority...)
	if changes < leastChanges || len(ctr.writers) < leastIncrements {
		c.Abandon("%d changes and %d increments get through, and not %d and %d", leastChanges, leastIncrements, changes, len(ctr.writers))
	}
}

// disturb splits the network, heals it, or cuts the power of a node.
func (c *cluster) disturb() {
	order := c.g.All()
	c.Rand.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	switch c.Rand.IntN(6) {
	case 0, 1:
		c.Split(c.g, order[:2], order[2:])
	case 2:
		c.restart(order[0])
	case 3:
		c.restart(c.g.Leader())
	default:
		c.Heal(c.g)
	}
}

// randomChange returns the members with one node more or less. At least two remain.
func (c *cluster) randomChange() []int {
	for {
		node := 1 + c.Rand.IntN(c.g.Nodes)
		if !slices.Contains(c.members, node) {
			return with(c.members, node)
		}
		if len(c.members) > 2 {
			return without(c.members, node)
		}
	}
}

// startOver heals the network, and goes back to the last list that was acknowledged. Any list that was asked for
// since is one node away from it.
func (c *cluster) startOver() {
	c.Heal(c.g)
	c.change(c.members)
}

// increment reports whether the node has answered.
func (c *cluster) increment(ctr *counter, node int) bool {
	ctr.mu.Lock()
	least := ctr.highest
	ctr.mu.Unlock()
	read := c.Send(c.g, node, script.Get("count"), commitTime)
	if !read.IsDefinite() {
		return false
	}
	next := c.checkRead(read, least, node) + 1
	written := c.Send(c.g, node, script.Put("count", fmt.Sprint(next)).If(read.Version), commitTime)
	if !written.OK() {
		return written.IsDefinite()
	}

	ctr.mu.Lock()
	defer ctr.mu.Unlock()
	if earlier, taken := ctr.writers[next]; taken {
		c.Fail("Two clients have counted to %d, one at %s and one at %s. A compare-and-set must succeed only once.", next, c.names(earlier), c.names(node))
	}
	ctr.writers[next], ctr.highest = node, max(ctr.highest, next)
	return true
}

// checkRead returns the number that some nodes have answered. It fails if that is less than least.
func (c *cluster) checkRead(read script.Answer, least int, nodes ...int) int {
	number, _ := strconv.Atoi(read.Body) // 0 if there is no such key
	if number < least && read.IsDefinite() {
		c.Fail("%s answered “get count” with %s, but %d had been acknowledged before that was asked.", c.names(nodes...), read, least)
	}
	return number
}
