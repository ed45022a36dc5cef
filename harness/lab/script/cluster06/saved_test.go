package cluster06_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/harness/lab/script/scriptstory"
)

func TestStoriesThatWereSavedWithOldNamesStillPlay(t *testing.T) {
	t.Chdir("testdata")
	scriptstory.Run(t, cluster06.Begin)
}
