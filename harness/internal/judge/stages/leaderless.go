package stages

import (
	"context"
	"errors"
	"fmt"
	"time"

	"zeyrho/harness/internal/rig"
)

// noteProbe remembers what a node said when it was asked whether it leads.
func noteProbe(s *rig.Server, a rig.Reply) {
	s.LastProbe = a.String()
	if errors.Is(a.Err, context.DeadlineExceeded) {
		s.LastProbe = fmt.Sprintf("no answer within %v", (rig.ClientTimeout + s.R.Adapter.StartSlack()).Round(100*time.Millisecond))
	}
}
