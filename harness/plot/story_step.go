package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
)

// clusters holds the steps whose stories can be drawn.
var clusters = map[string]func(script.Line) *script.World{"05": cluster05.Begin, "07": cluster07.Begin}

// stepPlayer plays a story with the nodes of a step.
type stepPlayer struct {
	world   *script.World
	logs    []nodeLog // a node that is down keeps the log that it had
	answers []answer
	frames  []frame
	told    []string // the conversation since the last frame
}

// playStep returns a frame for each "show". The moves are those of [script.Line], beginning with
// "cluster". One more, "fence n2", does to n2 what the shell's "promote longest" does first.
func playStep(step string, moves []string) ([]frame, error) {
	begin := clusters[step]
	if begin == nil {
		return nil, fmt.Errorf("the nodes of step %s cannot be drawn", step)
	}
	p := &stepPlayer{world: begin(script.Line{Words: strings.Fields(moves[0])})}
	p.world.Audience = p
	p.logs = make([]nodeLog, len(p.world.Members))

	for _, move := range moves {
		if err := p.play(move); err != nil {
			return nil, fmt.Errorf("%q: %w", move, err)
		}
	}
	return p.frames, nil
}

// Turn implements script.Audience.
func (p *stepPlayer) Turn(string) {}

// Show implements script.Audience.
func (p *stepPlayer) Show(format string, args ...any) {
	p.told = append(p.told, fmt.Sprintf(format, args...))
}

func (p *stepPlayer) play(move string) (err error) {
	line := script.Line{World: p.world, Words: strings.Fields(move)}
	if customer, ok := strings.CutSuffix(line.Word(0), ":"); ok {
		line.Words = line.Words[1:]
		if line.Has("put") {
			line.Hear = func(said string) { p.hear(customer, said) }
		}
	}

	switch m := line.Member(1); {
	case move == "show":
		p.frames = append(p.frames, frame{logs: slices.Clone(p.logs), answers: p.answers})
		p.told = nil
	case line.Word(0) == "arrow" && m != nil:
		return p.arrow(m.ID, line.Word(2), move)
	case line.Word(0) == "fence" && m != nil:
		err = line.Begin(m, func() { m.Replication.ObserveEpoch(m.Epoch.Next(m.ID)) })
	default:
		err = p.world.Do(line)
	}
	if err != nil {
		return err
	}
	return p.readLogs()
}

// hear notes the first word of an answer.
func (p *stepPlayer) hear(customer, said string) {
	word, _, _ := strings.Cut(said, " ")
	p.answers = append(p.answers, answer{customer, strings.TrimRight(word, ",:")})
}

// arrow adds a message to the next frame, if it was really sent. The move ends in "/quote/ label".
func (p *stepPlayer) arrow(from node.ID, to, move string) error {
	_, rest, _ := strings.Cut(move, " /")
	quote, label, found := strings.Cut(rest, "/ ")
	if !found {
		return errors.New(`an arrow ends in "/quote/ label"`)
	}
	matches := func(line string) bool {
		said, between := strings.CutPrefix(line, fmt.Sprintf("%v → %s: ", from, to))
		return between && strings.Contains(said, quote) && !strings.HasSuffix(said, "(lost)")
	}
	if !slices.ContainsFunc(p.told, matches) {
		return fmt.Errorf("there is no such message since the last frame:\n%s", strings.Join(p.told, "\n"))
	}
	p.logs[from-1] = p.logs[from-1].saying(to, label)
	return nil
}

func (p *stepPlayer) readLogs() (err error) {
	for i := range p.logs {
		m := p.world.Members[i]
		if m.Node == nil {
			p.logs[i].Role = down
			p.logs[i].Says = ""
			continue
		}
		if p.logs[i], err = logOf(m); err != nil {
			return err
		}
	}
	return nil
}

func logOf(m *script.Member) (nodeLog, error) {
	log := nodeLog{
		Name:   m.ID.String(),
		Term:   termOf(m.Epoch),
		Commit: int(m.Committed),
		CutOff: slices.Contains(m.World.Cuts, [2]node.ID{m.ID}),
	}
	if m.Leads {
		log.Role = leader
	}
	for _, cut := range m.World.Cuts {
		if cut[0] == m.ID && cut[1] != 0 {
			log.CutFrom = cut[1].String()
		}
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
