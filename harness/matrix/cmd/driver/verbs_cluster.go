//go:build !early && !simulated

package main

var clusterVerbs = map[string]verb{
	"search":  {"try everything that can happen to a small cluster of step 07 (-what)", runSearch},
	"clients": {"several clients send shared messages to a cluster of step 07 (-connect)", runClients},
	"txns":    {"several clients use the transactions of a cluster of step 08 (-connect, -what)", runTxns},
	"moment":  {"list the keys of a cluster of step 08 slowly, while somebody writes (-connect)", runMoment},
}
