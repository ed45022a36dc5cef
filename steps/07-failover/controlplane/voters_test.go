package controlplane_test

import (
	"testing"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
)

func TestHalfOfTheVotersAreNotEnough(t *testing.T) {
	if isElectedAmong(4, controlplane.Longest, map[node.ID]uint64{2: 9, 3: 8}, 2) {
		t.Fatal("Two of four voters agree to n2, and it is elected. It takes more than half: the other two could elect a leader too.")
	}
	if !isElectedAmong(4, controlplane.Longest, map[node.ID]uint64{2: 9, 3: 8, 4: 8}, 2) {
		t.Fatal("Three of four voters agree to n2, and it is not elected. That is more than half.")
	}
}
