package lab

import (
	"context"
	"fmt"
)

// The steps that run clusters. By default, step N has n1 at port basePort+N, n2 at the next, and so on.
const (
	basePort         = 7000
	firstClusterStep = 5
	lastClusterStep  = 8
)

// portHolder returns a warning that names the step whose node has one of count ports, from first on.
// It returns "" if it finds none. A node does not report its step, but its number and its port give that away.
func portHolder(ctx context.Context, first, count int) string {
	for port := first; port < first+count; port++ {
		v := view{url: "http://" + at(port)}
		v.ask(ctx)
		for step := firstClusterStep; step <= lastClusterStep; step++ {
			portOfN1 := basePort + step
			if v.ID == name(1+port-portOfN1) {
				return fmt.Sprintf("Step %02d seems to be running there, so a request to %d reaches that store, not this one.\n"+
					"To get the ports that the pages use, quit both shells and start this one again.", step, port)
			}
		}
	}
	return ""
}
