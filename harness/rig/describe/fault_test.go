package describe_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/describe"
)

func TestRecordedFaultsAreExplained(t *testing.T) {
	for recorded, want := range map[string]string{
		"late, 76 in a thousand":         "the network delays 7.6% of messages",
		"loss, 200 in a thousand":        "the network drops 20% of messages",
		"slow-disk, 30 times as long":    "slow disk, syncs take 30 times as long",
		"power; log: 12 bytes long":      "power failure; log: 12 bytes long",
		"kill, about to sync the folder": "killed, about to sync the folder",
		"a thin line: 20 KB a second":    "limited bandwidth: 20 KB a second",
		"split":                          "network partition",
		"late":                           "late",
		"kill -9, and restart":           "kill -9, and restart",
		"gremlins, 5 in a thousand":      "gremlins, 5 in a thousand",
	} {
		assert.Equal(t, want, describe.Fault(recorded))
	}
}
