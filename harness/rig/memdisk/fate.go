package memdisk

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// Fate is what a power failure does to all unsynced changes. It holds one answer for
// every open question, in a fixed order. The first possible answer always means “lost”, and the
// last “survives”.
type Fate []int

// choose picks one of n possible answers to a question about a name, a length or a sector.
type choose func(about question, n int) int

type question int

const (
	aName question = iota
	aSize
	aSector
)

// decision is a fate, applied to a particular disk.
type decision struct {
	files []remains
	lost  []rename

	fate   Fate
	widths []int // how many answers there were to each question
}

// remains is what is left of one file.
type remains struct {
	name     string
	node     *inode
	size     int64
	versions []string // the contents of node's open sectors that lie below size
}

// decide puts every open question to answer.
func (d *Disk) decide(answer choose) decision {
	var out decision
	c := func(about question, n int) int {
		pick := answer(about, n)
		out.fate, out.widths = append(out.fate, pick), append(out.widths, n)
		return pick
	}
	names := maps.Clone(d.synced)
	for _, r := range d.pending {
		if r.fits(names) && c(aName, 2) == 1 {
			r.apply(names)
		} else {
			out.lost = append(out.lost, r)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		out.files = append(out.files, names[name].decide(name, c))
	}
	return out
}

func (n *inode) decide(name string, c choose) remains {
	out := remains{name: name, node: n, size: n.sizes[0]}
	if lengths := n.lengths(); len(lengths) > 1 {
		out.size = lengths[c(aSize, len(lengths))]
	}
	for _, s := range n.sectors {
		below := out.size - int64(s.index)*Sector
		if below <= 0 {
			break
		}
		states := s.states(min(below, Sector))
		pick := 0
		if len(states) > 1 {
			pick = c(aSector, len(states))
		}
		out.versions = append(out.versions, states[pick])
	}
	return out
}

// lengths returns the lengths that the file may have. The safe length comes first and the current
// length last.
func (n *inode) lengths() []int64 {
	safe, now := n.sizes[0], n.sizes[len(n.sizes)-1]
	if len(n.sizes) == 1 {
		return n.sizes
	}
	low, high := slices.Min(n.sizes), slices.Max(n.sizes)
	between := slices.Clone(n.sizes)
	for at := (low/Sector + 1) * Sector; at < high; at += Sector {
		between = append(between, at)
	}
	slices.Sort(between)
	between = slices.DeleteFunc(slices.Compact(between), func(s int64) bool { return s == safe || s == now })
	return append(append([]int64{safe}, between...), now)
}

// states returns the possible contents of a sector's first n bytes. Bytes past the end of the file
// are zeros.
func (s sector) states(n int64) []string {
	states := make([]string, len(s.versions))
	for i, content := range s.versions {
		b := make([]byte, n)
		copy(b, content[min(s.index*Sector, len(content)):])
		states[i] = string(b)
	}
	return slices.Compact(states)
}

// Fates returns the fates that the disk can have now, if there are at most
// limit of them. Otherwise it returns limit of them: the extremes (everything
// lost, everything kept, lengths without bytes, names without files, ends
// without their beginnings) and others that rng draws.
func (d *Disk) Fates(limit int, rng *rand.Rand) (fates []Fate, all bool) {
	fates = d.extremes()
	every := d.enumerate(limit)
	all = len(every) <= limit
	for _, f := range every {
		if all && !holds(fates, f) {
			fates = append(fates, f)
		}
	}
	for tries := 0; !all && len(fates) < limit && tries < 4*limit; tries++ {
		if f := d.decide(func(_ question, n int) int { return rng.IntN(n) }).fate; !holds(fates, f) {
			fates = append(fates, f)
		}
	}
	return fates[:min(limit, len(fates))], all
}

// Draw draws a fate. Half of the time it is one of the two extremes: everything lost, or everything
// kept.
func (d *Disk) Draw(rng *rand.Rand) Fate {
	answers := []func(n int) int{func(int) int { return 0 }, func(n int) int { return n - 1 }, rng.IntN, rng.IntN}
	answer := answers[rng.IntN(len(answers))]
	return d.decide(func(_ question, n int) int { return answer(n) }).fate
}

// Unsynced returns the names of the files whose bytes, length or name are not yet safe.
func (d *Disk) Unsynced() (names []string) {
	if len(d.unsafe) == 0 && len(d.pending) == 0 {
		return nil
	}
	for name, n := range d.names {
		if !n.safe() || d.synced[name] != n {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// GaveUpNames reports whether a sync of the directory has failed and left a name unsafe.
//
// Bytes that were given up can be written again, and a store must do that. Names cannot. But in
// practice no store gets to build on them: a file system records names in a journal of its own, and
// if that fails, it accepts no more changes until it is mounted again.
func (d *Disk) GaveUpNames() bool {
	return slices.ContainsFunc(d.pending, func(r rename) bool { return r.stuck })
}

func holds(fates []Fate, f Fate) bool {
	return slices.ContainsFunc(fates, func(g Fate) bool { return slices.Equal(f, g) })
}

// extremes returns the fates that must always be tried, without duplicates.
func (d *Disk) extremes() (fates []Fate) {
	sectors := 0
	for _, lost := range []func(question) bool{
		func(question) bool { return true },
		func(question) bool { return false },
		func(about question) bool { // an end without its beginning
			if about == aSector {
				sectors++
			}
			return about == aSector && sectors == 1
		},
		func(about question) bool { return about == aSector }, // lengths, but no bytes
		func(about question) bool { return about == aName },   // bytes, but no names
	} {
		f := d.decide(func(about question, n int) int {
			if lost(about) {
				return 0
			}
			return n - 1
		}).fate
		if !holds(fates, f) {
			fates = append(fates, f)
		}
	}
	return fates
}

// enumerate returns all fates, or more than limit of them. It counts up as an
// odometer does, except that later wheels depend on the earlier ones.
func (d *Disk) enumerate(limit int) (fates []Fate) {
	var next Fate
	for {
		out := d.decide(next.answer())
		fates = append(fates, out.fate)
		i := len(out.fate) - 1
		for i >= 0 && out.fate[i]+1 == out.widths[i] {
			i--
		}
		if i < 0 || len(fates) > limit {
			return fates
		}
		next = append(slices.Clone(out.fate[:i]), out.fate[i]+1)
	}
}

// After returns the disk as it is found after a power failure with fate f. Missing answers count as
// “lost”.
func (d *Disk) After(f Fate) *Disk {
	out := New()
	for _, r := range d.decide(f.answer()).files {
		out.names[r.name] = r.inode()
	}
	out.synced = maps.Clone(out.names)
	return out
}

// answer returns a function that gives the fate's answers one after another.
func (f Fate) answer() choose {
	i := -1
	return func(_ question, n int) int {
		if i++; i < len(f) {
			return min(f[i], n-1)
		}
		return 0
	}
}

// inode turns the remains into a file, all of it safe.
func (r remains) inode() *inode {
	content := slices.Clip(r.node.content)
	if r.size != int64(len(content)) || len(r.versions) > 0 {
		content = make([]byte, r.size)
		copy(content, r.node.content)
	}
	for i, v := range r.versions {
		copy(content[r.node.sectors[i].index*Sector:], v)
	}
	return &inode{name: r.name, content: content, sizes: []int64{int64(len(content))}}
}

// LostNames counts the name changes that the fate undoes.
func (d *Disk) LostNames(f Fate) int { return len(d.decide(f.answer()).lost) }

// Describe reports what the fate does to the files that were not synced, one line each.
func (d *Disk) Describe(f Fate) (lines []string) {
	decided := d.decide(f.answer())
	var gone []*inode
	for _, r := range decided.lost {
		if r.from == "" {
			gone = append(gone, r.node)
			lines = append(lines, r.node.name+" is gone: its name was not synced")
		} else if !slices.Contains(gone, r.node) {
			lines = append(lines, r.words())
		}
	}
	for _, r := range decided.files {
		if !r.node.safe() {
			lines = append(lines, r.words())
		}
	}
	return lines
}

func (r rename) words() string {
	if r.to == "" {
		return r.from + " is back: its removal was not synced"
	}
	return fmt.Sprintf("%s is called %s again: its new name was not synced", r.to, r.from)
}

func (r remains) words() string {
	safe, now := r.node.sizes[0], int64(len(r.node.content))
	parts := r.sectors()
	_, some := parts[kept]
	whole := len(parts) == 0 || some && len(parts) == 1
	switch {
	case whole && r.size == now:
		return r.name + ": everything written survives"
	case r.size == safe && r.size < now && !some:
		return fmt.Sprintf("%s: only the %d bytes that were synced survive, of %d", r.name, r.size, now)
	case whole && r.size < now:
		return fmt.Sprintf("%s: the first %d bytes survive, of %d", r.name, r.size, now)
	case whole:
		return fmt.Sprintf("%s: the truncation was lost: it has %d bytes, not %d", r.name, r.size, now)
	}
	text := fmt.Sprintf("%s: %d bytes long", r.name, r.size)
	for _, what := range []string{zeros, lost, between, kept} {
		if where := parts[what]; where != nil {
			text += fmt.Sprintf("; bytes %s %s", listRanges(where), what)
		}
	}
	return text
}

// listRanges lists the first few of some ranges. A long write has hundreds.
func listRanges(ranges []string) string {
	const most = 4
	if len(ranges) <= most+1 {
		return strings.Join(ranges, ", ")
	}
	return fmt.Sprintf("%s and %d more sectors", strings.Join(ranges[:most], ", "), len(ranges)-most)
}

// The possible outcomes for a sector's bytes.
const (
	zeros   = "read as zeros"
	lost    = "have their old contents"
	between = "have the contents of an earlier write"
	kept    = "survive"
)

// sectors returns the unsynced byte ranges, grouped by what happened to them.
func (r remains) sectors() map[string][]string {
	parts := map[string][]string{}
	for i, v := range r.versions {
		s := r.node.sectors[i]
		states := s.states(int64(len(v)))
		safe, last := states[0], states[len(states)-1]
		if len(states) == 1 {
			continue // nothing was in doubt here
		}
		from := 0
		for from < len(v) && safe[from] == last[from] {
			from++
		}
		what := lost
		switch {
		case v == last:
			what = kept
		case v != safe:
			what = between
		case strings.Trim(v[from:], "\x00") == "":
			what = zeros
		}
		at := int64(s.index) * Sector
		parts[what] = append(parts[what], fmt.Sprintf("%d–%d", at+int64(from), min(at+Sector, r.size)-1))
	}
	return parts
}
