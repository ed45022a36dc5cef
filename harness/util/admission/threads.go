package admission

import "fmt"

// A class's server often limits each user's processes, and Linux counts every thread as one. A Go program that is
// refused a thread dies at once. So the limit must be kept in advance, with estimates of what a job needs.
const (
	threadsPerNode   = 20 // a store in Go, and the process that keeps it
	threadsOfClients = 64 // eight clients, and the harness's threads that serve them
	threadsPerTest   = threadsOfClients + 3*threadsPerNode
)

// unlimited is the number of spare threads where no limit is known.
const unlimited = 1 << 30

// jobsWithin returns how many jobs of that size may run at once. They get a third of the spare threads, because
// three gates may be open at once: one for the tests, and one in each test that starts many nodes.
func jobsWithin(spare, threadsPerJob int) int { return max(1, spare/3/threadsPerJob) }

// CheckThreads returns an error if the limit on processes leaves too little for even one test with that many nodes.
func CheckThreads(nodes int) error { return checkThreads(spareThreads(), nodes) }

func checkThreads(spare, nodes int) error {
	needed := threadsOfClients + nodes*threadsPerNode
	if spare >= needed {
		return nil
	}
	return fmt.Errorf("the limit on processes leaves room for %d more threads, and a test needs about %d. "+
		"End some of your programs, or have the limit raised (ulimit -u, or a container's pids.max)", max(0, spare), needed)
}
