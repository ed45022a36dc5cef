//go:build early

package matrix

import (
	"errors"

	"zeyrho/harness/rig"
)

// The build tag early is for testing steps 01 to 04. It leaves out the files that import later steps,
// so that a reader does not wait for the compiler. This file takes their place.

var errEarly = errors.New("this program was built with the tag early, which leaves out clusters")

func withSimulated(all []Scenario) []Scenario { return all }

func playSecondAct(c *rig.Cluster) { c.R.Must(errEarly) }

func post(*rig.Cluster, string, int, int, byte) (string, error) { return "", errEarly }
