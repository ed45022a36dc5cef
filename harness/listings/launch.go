package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"zeyrho/harness/internal/judge/course"
	"zeyrho/harness/internal/sys/ports"
)

const (
	// launcher is the name of the shell that make run-PART opens.
	launcher = "launched"
	// shownFirstPort is the first of the ports that a page shows for the nodes of a part.
	shownFirstPort = 7070
	// launchedPorts is how many ports the page may show.
	launchedPorts = 7
)

// launch does what make run-PART does, on free ports. It first ends the nodes of the previous launch.
func (s *stage) launch(ctx context.Context, part string) error {
	if previous := s.shells[launcher]; previous != nil {
		previous.close()
		delete(s.shells, launcher)
	}
	first, err := freePorts(launchedPorts)
	if err != nil {
		return err
	}
	s.ports = nil
	for i := range launchedPorts {
		s.ports = append(s.ports, fmt.Sprint("127.0.0.1:", shownFirstPort+i), fmt.Sprint("127.0.0.1:", first+i))
	}
	sh, err := s.shell(ctx, fmt.Sprintf("harness launch -part %s -port %d -- $TMP/store as %s", part, first, launcher))
	if err != nil {
		return err
	}
	_, err = sh.ask("status") // it answers once the nodes are up
	return err
}

// launchAnswer is launch with our answer to a challenge, for the part that it needs.
func (s *stage) launchAnswer(ctx context.Context, name string) error {
	if err := s.succeed(ctx, s.real("go run ./harness/internal/mistakes/plant $TMP/store "+name)); err != nil {
		return err
	}
	return s.launch(ctx, course.PartNeededBy(name))
}

// freePorts returns the first of n free ports in a row. Like the ports that pages show, they have four digits.
func freePorts(n int) (int, error) {
	for range 1000 {
		first, free := 5000+10*rand.N(190), 0
		for port := first; port < first+n; port++ {
			if ports.IsFree(port) {
				free++
			}
		}
		if free == n {
			return first, nil
		}
	}
	return 0, errors.New("no ports are free for the nodes of a part")
}
