// Package stories_test shows who gets hurt without each rule of step 06. See package story.
package stories_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/harness/lab/script/scriptstory"
)

func TestScripts(t *testing.T) { scriptstory.Run(t, cluster06.Begin) }
