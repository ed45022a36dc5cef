package bench

import (
	"fmt"
	"io"
	"slices"
)

// Scoreboard shows how step 07's designs cope when leaders die.
type Scoreboard struct {
	Machine  Machine  `json:"machine"`
	Settings Settings `json:"settings"`
	Deaths   int      `json:"deaths"` // leaders killed per design
	Designs  []Design `json:"designs"`
}

// Design is one way of finding a new leader, with its results.
type Design struct {
	Name         string    `json:"name"`
	Pauses       []float64 `json:"pauses"` // seconds from every death until a write was acknowledged again
	Acknowledged int       `json:"acknowledged"`
	Lost         int       `json:"lost"` // acknowledged writes that were lost
	One          Cost      `json:"one"`  // cost with one client
	Many         Cost      `json:"many"` // cost with 64 clients
}

// Cost is what a write costs while nothing goes wrong, heartbeats included.
type Cost struct {
	Messages float64 `json:"messages"` // between processes
	Syncs    float64 `json:"syncs"`    // fsyncs, summed over all nodes
}

func (s *Scoreboard) table() table {
	t := table{{"who finds the next leader", "seconds without writes (min–max)", "acknowledged writes lost", "messages a write", "fsyncs a write"}}
	for _, d := range s.Designs {
		t = append(t, []string{
			d.Name,
			fmt.Sprintf("%.2f (%.2f–%.2f)", median(d.Pauses), slices.Min(d.Pauses), slices.Max(d.Pauses)),
			fmt.Sprintf("%d of %d", d.Lost, d.Acknowledged),
			fmt.Sprintf("%.1f, %.2f", d.One.Messages, d.Many.Messages),
			fmt.Sprintf("%.1f, %.2f", d.One.Syncs, d.Many.Syncs),
		})
	}
	return t
}

// String describes how the measurement was made.
func (s *Scoreboard) String() string {
	return fmt.Sprintf("%s; three nodes on %s, where an append with its fsync takes %.2f ms; %d leaders killed for each design, under %d clients; messages and fsyncs with 1 and with %d clients",
		s.Machine, s.Settings.FileSystem, s.Settings.SyncMS, s.Deaths, diarists, crowd)
}

// WriteTable writes the scoreboard for people.
func (s *Scoreboard) WriteTable(w io.Writer) {
	fmt.Fprintf(w, "%v\n\n", s)
	s.table().write(w)
}

// Markdown returns the scoreboard as a piece of a Markdown page.
func (s *Scoreboard) Markdown() string { return s.table().markdown(s.String()) }
