//go:build nohttp

package matrix

import (
	"errors"

	"zeyrho/harness/rig"
)

// The build tag nohttp is for testing steps 01 and 02, which have no server. It leaves out the files that send HTTP
// requests, because compiling net/http would be a third of a new reader's first wait. This file takes their place.

var errNoHTTP = errors.New("this program was built with the tag nohttp, so it can test only steps 01 and 02")

func httpScenarios() []Scenario { return nil }

func getJSON(*rig.Cluster, int, string, any) error { return errNoHTTP }

func playSecondAct(c *rig.Cluster) { c.R.Must(errNoHTTP) }

// The parts of the scenario bad-input that need a server.
func badRequests(r *rig.Run)  { r.Must(errNoHTTP) }
func badJournals(r *rig.Run)  { r.Must(errNoHTTP) }
func badNodes(r *rig.Run)     { r.Must(errNoHTTP) }
func serverFlags(r *rig.Run)  { r.Must(errNoHTTP) }
func journalFlags(r *rig.Run) { r.Must(errNoHTTP) }
