package main_test

import (
	"testing"

	"zeyrho/harness/util/slow"
)

func TestMain(m *testing.M) { slow.Run(m) }
