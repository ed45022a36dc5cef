package rig

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/judge/guide"
)

// Program returns the path of the step's program.
func (r *Run) Program() string { return r.Runner.Programs[StepName(r.Cell.Column)] }

// StartSample is the name of the sample that records how many seconds a start took.
const StartSample = "start"

// MustPass returns c without the failure that was planned for it, if any.
func (c Cell) MustPass() Cell {
	c.Expect, c.FixedBy, c.Checker, c.Why = Pass, "", "", ""
	return c
}

// QuoteShort quotes s, shortened if it is too long to read.
func QuoteShort(s string) string {
	if len(s) > 160 {
		return fmt.Sprintf("%q… (%d bytes)", s[:60], len(s))
	}
	return fmt.Sprintf("%q", s)
}

// SizeOf returns the size of all files below dir. Files may come and go while it counts.
func (r *Run) SizeOf(dir string) (bytes int64) {
	r.Must(filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = d.Info()
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && !info.IsDir() {
			bytes += info.Size()
		}
		return err
	}))
	return bytes
}

// Span is a span of time, in nanoseconds since the run began.
type Span struct{ From, To int64 }

// ErrSuffix formats err for the end of a sentence. It returns "" if err is nil.
func ErrSuffix(err error) string {
	if err == nil {
		return ""
	}
	return ": " + err.Error()
}

// shardedStore is two clusters of step 08, a and b. Each has half of the accounts and half of the lists;
// see the driver. Group a is the primary of the transactions that span both.
type shardedStore struct {
	*Cluster // group a, which clients ask first
}

// ShardMapFile is where the nodes of a shardedStore find the shard map.
func (r *Run) ShardMapFile() string { return filepath.Join(r.Dir, "groups.json") }

func (s shardedStore) open() {
	r := s.R
	firstKey := map[string]string{"a": "", "b": "acct-2"}
	var shards []map[string]string
	for _, c := range r.Clusters {
		for _, n := range c.Nodes {
			n.Flags = append(n.Flags, "-group", c.Group.Name, "-groups", r.ShardMapFile())
		}
		shards = append(shards, map[string]string{"name": c.Group.Name, "from": firstKey[c.Group.Name], "at": c.AllAddresses()})
	}
	text, err := json.Marshal(shards)
	r.Must(err)
	r.Must(os.WriteFile(r.ShardMapFile(), text, 0o600))
	for _, c := range r.Clusters {
		c.open()
	}
}

// SecondAct is the checker for the second act of a cluster's run. Package sim says what that is for.
const SecondAct = "second-act"

func (rn *Runner) IsDisabled(instrument string) bool { return slices.Contains(rn.Disabled, instrument) }

// explainNoLeader rewords a wait in vain for a leader: it gives the deadline, and each node's last answer.
// The nodes in but were not asked. Any other error stays as it is.
func (c *Cluster) explainNoLeader(err error, but []int) error {
	wait, late := errors.AsType[Overdue](err)
	if !late || !slices.ContainsFunc(c.Nodes, func(n *Server) bool { return n.LastProbe != "" }) {
		return err
	}

	text := fmt.Sprint("no node answered as the leader within ", time.Since(wait.since).Round(time.Second), guide.LastAnswers)
	for i, n := range c.Nodes {
		answer := n.LastProbe
		switch {
		case n.Process.Ended():
			answer = "(it is down)"
		case slices.Contains(but, i+1):
			answer = "(not asked: another node must lead)"
		}
		text += fmt.Sprintf("\n  %s: %s", n.Name, answer)
	}
	return wait.reworded(errors.New(text))
}

// The columns for a reader's own store: one server, and three nodes. They are not in the
// matrix. Each takes its number from the step that makes the same promises.
const (
	YourServer = feature.YourServer
	YourNodes  = feature.YourNodes
)

// noteLosses records what the end of a process has done to its files, if it was a power failure.
func (s *Server) noteLosses() {
	if s.Process.Power == nil {
		return
	}
	notes, err := s.Process.Power.Notes(s.Name)
	if err != nil {
		s.R.Fail(fmt.Errorf("the harness could not cut the power of %s: %w", s.Name, err))
	}
	if s.Process.Power.MissesWrites() {
		s.R.Note(s.Name, "it has opened a file with O_SYNC or O_DSYNC: this time every file keeps its contents, and from now on its writes are watched")
	}
	for _, note := range notes {
		s.R.Rec.Event(note)
	}
	s.Process.Power = nil
}

// Followers returns the two members after the leader. In a group of three, those are all its followers.
func (c *Cluster) Followers() (a, b int) {
	a = c.Group.NextMember(c.Leader)
	return a, c.Group.NextMember(a)
}
