// Package slow reports whether the slow tests were asked for.
//
// Plain go test ./... must pass within minutes, so slow tests run only if the environment asks for them:
//
//	SLOW=1   adds the packages that make check tests, such as the judge's
//	FULL=1   adds those, and the long tests of every package, which take hours in all
package slow

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// Full reports whether the long tests were asked for. If not, a long test must skip with a reason that says FULL=1.
func Full() bool { return os.Getenv("FULL") != "" }

// Run replaces m.Run in the TestMain of a slow package. It runs the tests only with SLOW=1 or FULL=1, or if the
// command line picks some by name or has one of the package's own flags.
func Run(m *testing.M) (status int) {
	flag.Parse() //revive:disable-line:deep-exit only a TestMain calls this, and that is the main of a test
	if os.Getenv("SLOW") != "" || Full() || isAskedByFlag() {
		return m.Run()
	}

	// Without a call of m.Run, the go command caches no result, so it cannot repeat this one under SLOW=1.
	fmt.Println("skipped, because this package's tests are slow: SLOW=1 go test -timeout 30m runs them, and so does make check")
	fmt.Println("testing: warning: no tests to run") // the go command looks for this line, and marks its ok
	return 0
}

func isAskedByFlag() (asked bool) {
	flag.Visit(func(f *flag.Flag) {
		picksByName := slices.Contains([]string{"test.run", "test.bench", "test.fuzz", "test.list"}, f.Name) && f.Value.String() != ""
		asked = asked || picksByName || !strings.HasPrefix(f.Name, "test.")
	})
	return asked
}
