package readersim

import (
	"testing"

	"zeyrho/harness/lab/slow"
)

func TestMain(m *testing.M) { slow.Run(m) }
