// Package stories_test has the story tests of step 05. Each is a short run that goes wrong for a client
// if one of the step's rules is removed. See package story.
package stories_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/scriptstory"
)

func TestScripts(t *testing.T) { scriptstory.Run(t, cluster05.Begin) }
