package lab

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"zeyrho/steps/support/place"
)

// usualGroups are the groups that need no map file. Only they can be named with GROUP.
var usualGroups = []string{"a", "b"}

// groupsWarning returns a line for somebody who has left out GROUP while groups of this step are
// running, and "" otherwise. The name of the cluster's default directory must be in s.Dir.
func (s *Step) groupsWarning(ctx context.Context, step string) string {
	if s.Dir != step[:2] { // a group, or a cluster for which run-N has no setting
		return ""
	}
	up := slices.DeleteFunc(slices.Clone(usualGroups), func(group string) bool { return !groupIsUp(ctx, s.Dir+"-"+group) })
	if len(up) == 0 {
		return ""
	}

	// The shell of either group talks to both, so suggest the group that is missing, if one is.
	running, next := "Groups a and b are", "a"
	if len(up) == 1 {
		running = "Group " + up[0] + " is"
		if up[0] == "a" {
			next = "b"
		}
	}
	return fmt.Sprintf("%s running, but this shell opens another store. To join, quit with ctrl-D and type: %s GROUP=%s",
		running, s.command("run", step), next)
}

// groupIsUp reports whether a group without a map file is running in the default directory of that name.
// It doesn't try the directory's lock, because a shell that was starting there would then find it taken.
func groupIsUp(ctx context.Context, name string) bool {
	dir, _ := place.Default(name, "")
	r := (&Config{Dir: dir}).running()
	hasMapFile := slices.ContainsFunc(r.Args, func(arg string) bool { return strings.HasPrefix(arg, "-groups=") })
	if r.PID <= 0 || hasMapFile || syscall.Kill(r.PID, 0) != nil {
		return false
	}

	// The record outlives its shell, whose process ID may have been given out again.
	return slices.ContainsFunc(r.URLs, func(url string) bool {
		dialer := net.Dialer{Timeout: time.Second}
		conn, err := dialer.DialContext(ctx, "tcp", strings.TrimPrefix(url, "http://"))
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
}
