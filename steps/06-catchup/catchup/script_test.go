package catchup_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/harness/lab/script/scripttest"
)

// The scripts in testdata are transcripts of the messages between nodes: an action above the line, its
// effects below. No time passes and no message arrives unless the script says so. See script.Line and
// cluster06.Usage for the commands. Begin with testdata/lesson; testdata/faults has the rare cases.
func TestConversations(t *testing.T) { scripttest.Run(t, "testdata", cluster06.Begin) }
