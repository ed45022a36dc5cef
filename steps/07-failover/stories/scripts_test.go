// Package stories_test shows who gets hurt without each rule of step 07. See package story.
package stories_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/harness/lab/script/scriptstory"
)

func TestScripts(t *testing.T) { scriptstory.Run(t, cluster07.Begin) }
