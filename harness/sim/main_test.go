package sim_test

import (
	"testing"

	"zeyrho/harness/lab/slow"
)

func TestMain(m *testing.M) { slow.Run(m) }
