package controlplane_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/harness/lab/script/scripttest"
)

// The scripts in testdata are transcripts of the messages between servers, as in steps 05 and 06. The
// last node is the control plane.
func TestConversations(t *testing.T) { scripttest.Run(t, "testdata", cluster07.BeginWithPlane) }
