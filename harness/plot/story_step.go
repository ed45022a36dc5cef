package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/internal/matrix/recipe"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// pause is the time between two moves. It is long enough for an election.
const pause = 3 * time.Second

// stepPlayer plays a story with three nodes of a step.
type stepPlayer struct {
	world   *script.World
	column  string
	acks    int
	logs    [3]nodeLog // a node that is down keeps the log that it had
	answers []string   // since the last frame
}

// playStep returns a frame for each "show". The moves are those of [script.Line], and two more:
//
//	book n1 Alice   the shell's "put seat Alice if absent"; the next frame shows the answer
//	fence n2        n2 enters a term that has no leader, as "promote longest" makes it do
//
// Time passes after each move, as if a person were typing them.
func playStep(column string, moves []string) ([]frame, error) {
	p := &stepPlayer{column: column}
	verbs := map[string]func(script.Line, *script.Member) error{"book": p.book, "fence": fence}
	p.world = script.New(len(p.logs), script.Recipe{Open: p.open, Verbs: verbs})

	var frames []frame
	for _, move := range moves {
		if move == "show" {
			frames = append(frames, frame{logs: slices.Clone(p.logs[:]), answers: p.answers})
			p.answers = nil
		} else if err := p.play(move); err != nil {
			return nil, fmt.Errorf("%q: %w", move, err)
		}
	}
	return frames, nil
}

func (p *stepPlayer) open(m *script.Member, first bool) (*script.Node, error) {
	c := recipe.Config{Self: m.ID, Peers: m.Others(), Acks: p.acks, Timeout: 500 * time.Millisecond}
	if first {
		c.New = &machine.Settings{Sessions: 10}
	}
	n, err := recipe.Open(p.column, c, m, m.Disk)
	if err != nil {
		return nil, err
	}
	return &script.Node{Node: n.Node, Replication: n.Replication, Promote: n.Promote}, nil
}

func (p *stepPlayer) play(move string) error {
	line := script.Line{Words: strings.Fields(move)}
	p.acks = cmp.Or(line.Number("acks"), p.acks)
	if err := p.world.Do(line); err != nil {
		return err
	}
	for end := p.world.Now + pause; p.world.Now < end; {
		p.world.Settle()
	}

	for i, m := range p.world.Members {
		if m.Node == nil {
			p.logs[i].Note = "down"
			continue
		}
		var err error
		if p.logs[i], err = logOf(m); err != nil {
			return err
		}
	}
	return nil
}

func (p *stepPlayer) book(line script.Line, m *script.Member) error {
	customer := line.Word(2)
	return line.Begin(m, replication.Write{
		Request: machine.Request{Command: kv.Put("seat", []byte(customer)).IfAbsent()},
		Reply: func(r replication.Result) {
			p.answers = append(p.answers, fmt.Sprintf("%s hears “%s”.", customer, shellWord(r)))
		},
	})
}

// shellWord returns the word with which the shell would begin its answer.
func shellWord(r replication.Result) string {
	switch {
	case errors.Is(r.Err, kv.ErrUnknown):
		return "unknown"
	case r.Err != nil:
		return "error"
	case r.Result.Status == kv.Conflict:
		return "conflict"
	}
	return "ok"
}

func fence(line script.Line, m *script.Member) error {
	return line.Begin(m, func() { m.Replication.ObserveEpoch(m.Epoch.Next(m.ID)) })
}

func logOf(m *script.Member) (nodeLog, error) {
	log := nodeLog{
		Name:   m.ID.String(),
		Note:   fmt.Sprintf("in t%d", termOf(m.Epoch)),
		Commit: int(m.Committed),
		CutOff: slices.Contains(m.World.Cuts, [2]node.ID{m.ID}),
	}
	if m.Leads {
		log.Note = fmt.Sprintf("leads t%d", termOf(m.Epoch))
	}
	entries, err := m.Log.From(1, 1<<20)
	for _, e := range entries {
		log.Entries = append(log.Entries, logEntry{int(e.Index), termOf(e.Epoch), contentOf(e)})
	}
	return log, err
}

// termOf returns the 2 of 2.n3.
func termOf(e node.Epoch) int {
	number, _, _ := strings.Cut(e.String(), ".")
	term, _ := strconv.Atoi(number) // an epoch always begins with a number
	return term
}

// contentOf returns the value that e puts, or a word for an entry of the store's own.
func contentOf(e node.Entry) string {
	if len(e.Record) == 0 {
		return "no-op"
	}
	r, err := machine.ReadRequest(e.Record)
	switch {
	case err != nil:
		return "config"
	case r.OpenSession:
		return "session"
	}
	return string(r.Command.Value)
}
