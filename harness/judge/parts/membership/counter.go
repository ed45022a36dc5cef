package membership

import (
	"fmt"
	"strconv"
	"sync"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// counter is a key that several clients increment with compare-and-set, so no two may write the same number.
type counter struct {
	mu      sync.Mutex
	writers map[int]int // for each number that was acknowledged, the node that did so
	highest int
}

// startCounting starts clients that count until stop is called. Each stays with a node for as long as it answers.
func (c *changingGroup) startCounting() (ctr *counter, stop func()) {
	const clients = 3
	ctr = &counter{writers: map[int]int{}}
	return ctr, c.StartClients(clients, func(i int) func() {
		node := i + 1
		return func() {
			if !c.increment(ctr, node) {
				node = node%c.g.Nodes + 1
			}
			c.Sleep(20 * time.Millisecond)
		}
	})
}

// increment reports whether the node has answered.
func (c *changingGroup) increment(ctr *counter, node int) bool {
	ctr.mu.Lock()
	least := ctr.highest
	ctr.mu.Unlock()
	read := c.Send(c.g, node, testbed.Get("count"), commitTime)
	if !read.IsDefinite() {
		return false
	}
	next := c.checkRead(read, least, node) + 1
	written := c.Send(c.g, node, testbed.PutIf("count", fmt.Sprint(next), read.Version), commitTime)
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
func (c *changingGroup) checkRead(read testbed.Answer, least int, nodes ...int) int {
	number, _ := strconv.Atoi(read.Body) // 0 if there is no such key
	if number < least && read.IsDefinite() {
		c.Fail("%s answered “get count” with %s, but %d had been acknowledged before that was asked.", c.names(nodes...), read, least)
	}
	return number
}
