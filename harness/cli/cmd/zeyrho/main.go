// Zeyrho is the course for those who have neither Go nor the sources.
//
// It is the program that people download: the eight steps, and the verbs of the harness that
// compile nothing. Build it with make dist, which adds the files that it hands out.
package main

import (
	"embed"
	"os"

	"zeyrho/harness/cli"
	"zeyrho/harness/judge"
	step1 "zeyrho/steps/01-map/command"
	step2 "zeyrho/steps/02-concurrency/command"
	step3 "zeyrho/steps/03-server/command"
	step4 "zeyrho/steps/04-journal/command"
	step5 "zeyrho/steps/05-replication/command"
	step6 "zeyrho/steps/06-catchup/command"
	step7 "zeyrho/steps/07-failover/command"
	step8 "zeyrho/steps/08-transactions/command"
)

//go:embed bundle
var bundle embed.FS

func main() {
	judge.RelaxTimers(os.Args[1:])
	download := cli.Download{
		Files: bundle,
		Steps: []cli.Step{
			{Name: "01-map", Short: "commands applied to a map", Run: step1.Run},
			{Name: "02-concurrency", Short: "a store that several processes share", Run: step2.Run},
			{Name: "03-server", Short: "a store behind HTTP", Run: step3.Run},
			{Name: "04-journal", Short: "a store that survives a power failure", Run: step4.Run},
			{Name: "05-replication", Short: "three nodes, of which you choose the leader", Run: step5.Run},
			{Name: "06-catchup", Short: "snapshots, and nodes that join later", Run: step6.Run},
			{Name: "07-failover", Short: "nodes that elect their leader", Run: step7.Run},
			{Name: "08-transactions", Short: "transactions, and several groups of nodes", Run: step8.Run},
		},
	}
	os.Exit(download.Run(os.Args[1:]))
}
