package crash

import (
	"errors"
	"fmt"
	"strings"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/journal"
)

// rot damages data that was safely written: every byte, every sector, every file. It does so first
// with small files, and then with a single file, in which most frames are followed by others.
func (t *experiment) rot() {
	for _, t.plan.Segment = range []int64{t.plan.Segment, oneFile} {
		l := t.run(nil)
		for _, file := range l.disk.Names() {
			size := int64(len(l.disk.Bytes(file)))
			for at := range size {
				l.damage(file, at, at+1, "offset", fmt.Sprintf("a bit of byte %d of %s flips", at, file), func(d *memdisk.Disk) { d.Flip(file, at, int(at%8)) })
				l.damage(file, at, size, "entry", fmt.Sprintf("%s is cut to %d bytes", file, at), func(d *memdisk.Disk) { d.CutTo(file, at) })
				if to := at + memdisk.Sector; at%memdisk.Sector == 0 {
					l.damage(file, at, to, "offset", fmt.Sprintf("bytes %d to %d of %s read as zeros", at, to, file), func(d *memdisk.Disk) { d.Zero(file, at, to) })
				}
			}
			l.damage(file, 0, size, "entry", file+" is missing", func(d *memdisk.Disk) { d.Forget(file) })
		}
	}
}

// damage changes part of a file while the store is down. The store must report the damage, say
// where it is, and touch nothing. There is one exception: damage at the very end of the last file
// looks like a commit that was never completed.
func (l *process) damage(file string, from, to int64, where, how string, change func(*memdisk.Disk)) {
	next := &process{experiment: l.experiment, before: l, disk: l.disk.Clone(), oracle: l.oracle}
	change(next.disk)
	before := next.contents()
	l.States++
	l.now = next
	next.tell("while the store is closed, %s", how)
	if err := next.open(); err != nil {
		located := strings.Contains(err.Error(), where) && (where == "entry" || strings.Contains(err.Error(), file))
		next.must(errors.Is(err, journal.ErrDamaged) && located, "refusal", "%s, but the store does not report it, or does not say where: %v", how, err)
		next.must(next.contents() == before, "refusal", "%s, and the store refuses to open, but changes something first", how)
		return
	}
	n, must := int(next.engine.Stats().Last)-1, l.oracle.acked
	if least := l.excused(file, from, to); n < must && least >= 0 {
		l.Seen[ambiguous]++
		must = least
	}
	err := next.oracle.compare(n, must, next.engine.Scan(kv.Range{}).Items)
	next.must(err == nil || before == l.contents(), "refusal", "%s, and the store opens as if nothing had happened: %v", how, err)
}

// excused returns how many requests come before the first damaged frame, provided that it is in the
// last file and no later frame could bear witness. Otherwise it returns -1.
func (l *process) excused(file string, from, to int64) int {
	names := l.disk.Names()
	if file != names[len(names)-1] {
		return -1
	}
	first := -1
	for _, op := range l.ops {
		switch {
		case op.Kind != memdisk.Append || op.Name != file || op.Off == 0 || op.Off+int64(op.Size) <= from:
		case op.Off >= to:
			return -1
		case first < 0:
			first = op.acked
		}
	}
	return first
}

// contents returns all names and bytes of the disk.
func (l *process) contents() string {
	var b strings.Builder
	for _, name := range l.disk.Names() {
		b.WriteString(name)
		b.Write(l.disk.Bytes(name))
	}
	return b.String()
}
