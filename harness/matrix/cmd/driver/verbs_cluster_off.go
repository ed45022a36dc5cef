//go:build early || simulated

package main

var (
	clusterVerbs     map[string]verb
	clusterHeldTests []heldTest
)
