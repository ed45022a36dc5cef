//go:build !early && !simulated

package main

var clusterVerbs = map[string]verb{
	"search":  runSearch,
	"clients": runClients,
	"txns":    runTxns,
	"moment":  runMoment,
}
