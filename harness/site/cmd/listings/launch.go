package main

import (
	"context"
	"fmt"
	"math/rand/v2"
)

// launcher is the name of the shell that make run-PART opens.
const launcher = "launched"

// launchedPorts are the ports that a page may show for the nodes of a part.
var launchedPorts = []int{7070, 7071, 7072, 7073, 7074, 7075, 7076}

// launch does what make run-PART does, on free ports. It first ends the nodes of the previous launch.
func (s *stage) launch(ctx context.Context, part string) error {
	if previous := s.shells[launcher]; previous != nil {
		previous.close()
		delete(s.shells, launcher)
	}
	first, err := s.movePorts(launchedPorts, func() int { return 5000 + 10*rand.N(190) })
	if err != nil {
		return err
	}
	sh, err := s.shell(ctx, fmt.Sprintf("harness launch -part %s -port %d -- $TMP/store as %s", part, first, launcher))
	if err != nil {
		return err
	}
	_, err = sh.ask("status") // it answers once the nodes are up
	return err
}
