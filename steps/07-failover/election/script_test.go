package election_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/harness/lab/script/scripttest"
	"zeyrho/steps/07-failover/store"
)

// The scripts in testdata are conversations between nodes: an action above the line, its effects
// below. No time passes and no message arrives unless the script says so. See script.Line and
// cluster07.Usage for the verbs. Begin with testdata/lesson; testdata/faults has the rare cases.
func TestConversations(t *testing.T) { scripttest.Run(t, "testdata", cluster07.Begin) }

// cluster lets these tests add methods of their own.
type cluster struct{ *cluster07.Cluster }

func newCluster(n int, c store.Config) *cluster { return &cluster{cluster07.New(n, c)} }
