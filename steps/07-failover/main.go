// Command 07-failover starts three nodes and a shell to talk to them, or runs a single node as a server.
package main

import (
	"os"

	"zeyrho/harness/lab/host"
	"zeyrho/steps/07-failover/store"
)

const usage = `usage: go run ./steps/07-failover [flags]

The store of step 06, but the nodes find a new leader by themselves when theirs is
gone. Without -serve or -connect, it starts three nodes on this machine and a shell
that talks to them and can kill, pause, cut off and replace them. They keep their
data in -dir, so it is still there next time.

With -failover controlplane there is a fourth process, n4, which watches the others
and decides who leads. You can kill it, too.

flags:
`

func main() {
	program := host.Failover("07-failover", usage, 7007, store.Open).Program()
	os.Exit(program.Run(os.Args[1:]))
}
