package power

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"zeyrho/harness/rig/cause"
)

// This file works out what a power failure between two changes of a Recording may leave. Of the changes
// that have not been synced, any may have reached the disk, with these exceptions:
//   - A sector is written as a whole, except that a file may end anywhere within an append.
//   - A rename is atomic, and the changes to one name keep their order.
//   - A new directory is never lost.

// Crash is a power failure at one moment of a recording, with one of its possible outcomes.
type Crash struct {
	Image
	Moment int    // how many changes had been made
	When   string // names the calls before and after that moment
	Losses []Loss // what became of the changes that have not reached the disk in full

	// OldestUnsynced is the moment before the oldest change that had not been synced, or Moment if there is none.
	OldestUnsynced int
	// IsDurable reports whether the image holds only what had been synced.
	IsDurable bool
	// Kind is the same for crashes that differ only in when the program did the same thing. It is ""
	// for the two that matter before every sync: all changes have reached the disk, or none has.
	Kind string
}

// changeFate is what a power failure does to a change that has not been synced.
type changeFate int

const (
	survives changeFate = iota
	lost
	tornEarly // only the first bytes of an append survive
	tornInHalf
	tornLate // all but its last byte
	blank    // the file grows, but gets none of the write
	firstSectorLost
	someSectorLost
)

// maxVaried is how many of the latest unsynced changes are given each fate in turn.
const maxVaried = 6

// Crashes yields power failures for every moment after the program's first change, in order. Before
// each sync, at the end and at the given moments, it yields several outcomes; rng draws some of them. Elsewhere
// every change survives, since what could be lost there can still be lost at the next sync.
func (r *Recording) Crashes(rng *rand.Rand, moments ...int) iter.Seq[Crash] {
	return func(yield func(Crash) bool) {
		for s := range r.states() {
			varies := s.moment == len(r.changes) || r.changes[s.moment].Kind == synced || slices.Contains(moments, s.moment)
			outcomes := [][]changeFate{s.allFates(survives)}
			if varies {
				outcomes = s.outcomes(rng)
			}
			for i, fates := range outcomes {
				c := s.crash(fates, rng)
				if varies && i < 2 {
					c.Kind = ""
				}
				if !yield(c) {
					return
				}
			}
		}
	}
}

// Durable returns what a power failure leaves at the end of the recording if every unsynced change is lost.
func (r *Recording) Durable() (c Crash) {
	for s := range r.states() {
		if s.moment == len(r.changes) {
			c = s.crash(s.allFates(lost), nil)
		}
	}
	return c
}

// diskState is the disk at one moment of a recording.
type diskState struct {
	changes  []change // the whole recording
	moment   int
	durable  Image
	unsynced []int // indexes into changes, in order
}

// states yields the state at each moment, from the first sync on, which stands for the files that were there at the start.
func (r *Recording) states() iter.Seq[*diskState] {
	return func(yield func(*diskState) bool) {
		s := &diskState{changes: r.changes, durable: Image{map[fileName]nameChange{}, map[fileNumber]contents{}}}
		started := false
		for _, c := range r.changes {
			s.advance()
			started = started || c.Kind == synced
			if started && !yield(s) {
				return
			}
		}
	}
}

// advance makes the next change.
func (s *diskState) advance() {
	next := s.changes[s.moment]
	if next.Kind != synced {
		s.unsynced = append(s.unsynced, s.moment)
	}
	s.moment++

	fates := s.allFates(lost)
	for i, at := range s.unsynced {
		if c := s.changes[at]; c.createsDirectory() || next.Kind == synced && at < next.Covers && c.isSyncedBy(next.File) {
			fates[i] = survives
		}
	}
	s.keepOrderOfNames(fates)
	var left []int
	for i, at := range s.unsynced {
		if fates[i] == survives {
			s.durable.apply(s.changes[at])
		} else {
			left = append(left, at)
		}
	}
	s.unsynced = left
}

func (c change) createsDirectory() bool {
	return slices.ContainsFunc(c.Names, func(n nameChange) bool { return n.IsNew && n.Mode.IsDir() })
}

// onlyRemoves reports whether c takes names away and gives none.
func (c change) onlyRemoves() bool {
	givesName := func(n nameChange) bool { return n != nameChange{fileName: n.fileName} }
	return c.Kind == namesChanged && !slices.ContainsFunc(c.Names, givesName)
}

// isSyncedBy reports whether a sync of a file or directory makes c durable.
func (c change) isSyncedBy(file fileNumber) bool {
	return file == allFiles || file == c.File || slices.ContainsFunc(c.Names, func(n nameChange) bool { return n.Dir == file })
}

// keepOrderOfNames lets a change to a name survive if a later change to that name does.
func (s *diskState) keepOrderOfNames(fates []changeFate) {
	changedLater := map[fileName]bool{}
	for i, at := range slices.Backward(s.unsynced) {
		names := s.changes[at].Names
		if slices.ContainsFunc(names, func(n nameChange) bool { return changedLater[n.fileName] }) {
			fates[i] = survives
		}
		for _, n := range names {
			changedLater[n.fileName] = changedLater[n.fileName] || fates[i] == survives
		}
	}
}

// tearOnlyAtTheEnd blanks a torn append if a later one makes its file longer. A file may end anywhere, but a disk
// cannot leave zeros that begin in the middle of both a sector and a write.
func (s *diskState) tearOnlyAtTheEnd(fates []changeFate) {
	growsLater := map[fileNumber]bool{}
	for i, at := range slices.Backward(s.unsynced) {
		c := s.changes[at]
		isTorn := fates[i] == tornEarly || fates[i] == tornInHalf || fates[i] == tornLate
		if isTorn && growsLater[c.File] {
			fates[i] = blank
		}
		if c.Kind == written && c.Size > c.OldSize && fates[i] != lost {
			growsLater[c.File] = true
		}
	}
}

// allFates returns the same fate for each unsynced change.
func (s *diskState) allFates(f changeFate) []changeFate {
	return slices.Repeat([]changeFate{f}, len(s.unsynced))
}

// outcomes returns several ways to give each unsynced change a fate. In the first all survive, and in the second none.
func (s *diskState) outcomes(rng *rand.Rand) [][]changeFate {
	all := [][]changeFate{s.allFates(survives), s.allFates(lost)}
	allBut := func(others changeFate, i int, f changeFate) {
		fates := s.allFates(others)
		fates[i] = f
		all = append(all, fates)
	}
	drawn := s.allFates(survives)
	for i, at := range s.unsynced {
		possible := s.changes[at].possibleLosses()
		if rng.IntN(2) == 0 {
			drawn[i] = possible[rng.IntN(len(possible))]
		}
		if i < len(s.unsynced)-maxVaried {
			continue
		}
		allBut(lost, i, survives)
		for _, f := range possible {
			allBut(survives, i, f)
		}
		if i > 0 && s.changes[s.unsynced[i-1]].Kind == truncated && slices.Contains(possible, someSectorLost) {
			allBut(survives, i, someSectorLost) // leaves a sector of the old contents amid the new
			all[len(all)-1][i-1] = lost
		}
	}
	return append(all, drawn)
}

// possibleLosses returns the fates that c may have, apart from surviving.
func (c change) possibleLosses() []changeFate {
	all := []changeFate{lost}
	if c.isAppend() {
		all = append(all, tornEarly, tornInHalf, tornLate, blank)
	}
	if len(c.Sectors) > 1 {
		all = append(all, firstSectorLost, someSectorLost)
	}
	return all
}

// isAppend reports whether c adds several bytes to a file. Space that is only reserved does not count.
func (c change) isAppend() bool {
	return c.Size > c.OldSize+1 && c.Sectors[sectorStart(c.Size-1)] != nil
}

// crash returns the power failure that gives the unsynced changes these fates.
func (s *diskState) crash(fates []changeFate, rng *rand.Rand) Crash {
	s.keepOrderOfNames(fates)
	s.tearOnlyAtTheEnd(fates)
	crash := Crash{Image: s.durable.clone(), Moment: s.moment, When: s.describe(), OldestUnsynced: s.moment}
	crash.IsDurable = slices.Equal(fates, s.allFates(lost))
	texts := make([]string, len(fates))
	for i, at := range s.unsynced {
		crash.OldestUnsynced = min(crash.OldestUnsynced, at)
		c := s.changes[at]
		if fates[i] != survives {
			c, texts[i] = c.after(fates[i], rng)
		}
		if fates[i] != lost {
			crash.apply(c)
		}
	}

	paths := map[fileNumber]string{}
	crash.walk(func(path string, n nameChange) { paths[n.File] = path })
	kinds := []string{crash.When}
	for i, at := range s.unsynced {
		c := s.changes[at]
		path, named := paths[c.File]
		if fates[i] == survives || c.Kind != namesChanged && !named {
			continue
		}
		loss := Loss{s.causeOfLoss(i, fates, path), texts[i]}
		crash.Losses = append(crash.Losses, loss.of(cmp.Or(path, c.Path), c.Text))
		kinds = append(kinds, c.Text, string(rune('a'+fates[i])))
	}
	crash.Kind = strings.Join(strings.FieldsFunc(strings.Join(slices.Compact(kinds), " "), isDigit), "")
	return crash
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

// causeOfLoss returns the cause for the i-th unsynced change, whose file ends up at path.
func (s *diskState) causeOfLoss(i int, fates []changeFate, path string) string {
	c := s.changes[s.unsynced[i]]
	emptiedFirst := i > 0 && fates[i-1] == survives && c.OldSize == 0 && s.changes[s.unsynced[i-1]].Kind == truncated
	switch {
	case c.onlyRemoves():
		return cause.LostRemoval
	case c.Kind == namesChanged:
		return cause.LostName
	case c.Kind == truncated:
		return cause.LostTruncation
	case emptiedFirst:
		return cause.LostByRewrite
	case path != c.Path:
		return cause.LostContents
	case fates[i] == lost:
		return cause.LostWrites
	}
	return cause.LostPart
}

// after returns the part of c that reaches the disk, and the end of a sentence about it.
func (c change) after(f changeFate, rng *rand.Rand) (change, string) {
	added := c.Size - c.OldSize
	offsets := slices.Sorted(maps.Keys(c.Sectors))
	switch f {
	case lost:
		return c, "was lost"
	case blank:
		c.Sectors = nil
		return c, fmt.Sprintf("left %d zeros: the file has grown, but got none of the bytes", added)
	case firstSectorLost, someSectorLost:
		missing := 0
		if f == someSectorLost {
			missing = 1 + rng.IntN(len(offsets)-1)
		}
		c.Sectors = maps.Clone(c.Sectors)
		delete(c.Sectors, offsets[missing])
		return c, fmt.Sprintf("lacks one of its %d sectors, at byte %d", len(offsets), offsets[missing])
	}

	const withinAHeader = 3
	kept := map[changeFate]int64{tornEarly: min(withinAHeader, added-1), tornInHalf: added / 2, tornLate: added - 1}[f]
	c.Size = c.OldSize + kept
	c.Sectors = maps.Clone(c.Sectors)
	maps.DeleteFunc(c.Sectors, func(at int64, _ []byte) bool { return at >= c.Size })
	return c, fmt.Sprintf("was torn after %d of its %d bytes", kept, added)
}

// describe names the calls before and after the moment.
func (s *diskState) describe() string {
	last := s.changes[s.moment-1]
	text := "after " + last.Text
	if !slices.ContainsFunc(s.changes[:s.moment-1], func(c change) bool { return c.Kind == synced }) {
		text = "after the start"
	}
	if s.moment == len(s.changes) {
		return text
	}

	switch next := s.changes[s.moment]; {
	case next.Kind != synced:
		return text + ", before " + next.Text
	case last.Kind == synced || !last.isSyncedBy(next.File):
		return text + ", before " + next.Text + " had returned"
	case last.Kind == namesChanged:
		return text + ", before its directory was synced"
	}
	return text + ", before that file was synced"
}
