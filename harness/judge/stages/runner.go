package stages

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/history"
)

// Store describes how to run and judge a store that somebody else has written, in any language.
type Store struct {
	Command []string             // starts the store
	Beside  string               // the program of stage 08, which the challenges measure too
	Client  []string             // starts a shell for it; the harness's verb client also keeps its processes
	Dir     string               // holds its files, which are kept if a run does not pass
	Tell    func(program.Notice) // see program.Config

	FirstStart time.Duration // how long the first start may take; 0 means ten minutes, unless it stalls

	AnyRaft bool        // the store was not written along the pages, so what is only their habit is not demanded
	Map     mapping.Map // how its messages differ from those of the pages

	FailFast bool // the test rules ends with the first rule that it finds broken
}

// Runner runs tests against one store, and remembers what they have learnt about it.
type Runner struct {
	Store
	program  *program.Program
	dialect  *wiretap.Dialect
	disabled []string // the instruments that are turned off; see Without
}

// NewRunner returns a runner for the store.
func (s Store) NewRunner() *Runner {
	config := program.Config{Command: s.Command, FirstStart: s.FirstStart, Tell: s.Tell}
	if len(s.Client) >= 2 && s.Client[len(s.Client)-1] == "client" { // it is the harness's own
		config.Subreaper = program.SubreaperCommand(s.Client)
	}
	return &Runner{Store: s, program: program.New(config), dialect: &wiretap.Dialect{Map: s.Map}}
}

// Execute runs a test once and judges it.
func (rn *Runner) Execute(ctx context.Context, t Test, seed uint64) rig.Outcome {
	if t.NeedsReadableMessages() && rn.dialect.IsForeign() {
		t = Test{Name: t.Name, Run: skipUnreadableMessages, Checkers: t.Checkers, Topology: t.Topology, Kind: Standalone}
	}
	header := history.Header{Scenario: t.Name, Column: t.Column(), World: rig.Real, Seed: seed}
	return rig.Execute(ctx, rig.Job{
		Header: header, Size: rig.Thorough, Timeout: rn.timeout(t), Patience: t.Patience, Bare: !kinds[t.Kind].emptyCheck,
		Dir:     filepath.Join(rn.Dir, fmt.Sprintf("%s-%s-%s-%d", t.Name, header.Column, header.World, seed)),
		Adapter: func(c *rig.Control) rig.Adapter { return &adapter{Runner: rn, run: c, test: t} },
		Run:     runTest, Judge: t.Judge, RecordsRequests: true,
	})
}

// timeout returns how long a run of t may take.
func (rn *Runner) timeout(t Test) time.Duration {
	limit := time.Minute + 20*rn.program.Slack()
	if rn.program.Slack() == 0 {
		limit += rn.program.StartLimit()
	}
	if t.Traits.StartsMany { // each conversation has its own limits, and may first wait its turn
		limit += 9 * time.Minute
	}
	if t.Traits.Enumerates { // it waits for many elections, each with its own limit
		limit += 2 * time.Minute
	}
	return limit
}
