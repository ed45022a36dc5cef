package partition_test

import (
	"flag"
	"os"
	"testing"
)

// The tests with real servers mostly wait for timers, so more of them run at once than there are cores.
func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "12"); err != nil {
		panic(err)
	}
	os.Exit(m.Run()) // it parses the flags, so the command line wins
}
