package power

import (
	"bytes"
	"cmp"
	"maps"
	"math/bits"
	"slices"
)

// This file records the contents of files. It reads only where a write was aimed, and where a file has grown.

// recordedWrite is a write that may be under way.
type recordedWrite struct {
	file   *recordedFile
	span   byteRange
	length int64 // 0 unless it goes to a position or an end that other threads may move first
	syncs  bool  // whether it syncs itself

	aim         func() (span byteRange, length int64) // says where it would go now
	hasReturned func() bool                           // reports whether it is known to be over
}

// maxSeparateWrites is how many writes to a file are recorded one by one, between two syncs. Later ones are recorded
// in batches that double, because every recorded change is a moment for a power failure, with an image of its own.
const maxSeparateWrites = 128

// beginWrite is called before a thread makes w, to the file with that path and id.
func (r *recorder) beginWrite(thread uint32, path string, id fileID, w *recordedWrite) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if w.syncs || !r.joinsBatch(r.files[id]) {
		r.lookLocked()
	}
	if w.file = r.files[id]; w.file == nil && w.syncs {
		w.file, _ = r.find(path) // a file outside need not be readable
	}
	if w.file == nil {
		return
	}

	r.onlyWrites = true
	w.file.unsyncedWrites++
	w.span, w.length = w.aim() // after the look, since the writes that it has ended may have moved the position
	for _, other := range r.writes {
		if other.file == w.file && other.length > 0 && w.length > 0 && other.span.overlaps(w.span) { // either may come first
			other.span.to += w.length
			w.span.to += other.length
		}
	}
	r.writes[thread] = w
}

// joinsBatch reports whether the next write to f needs no look before it.
func (r *recorder) joinsBatch(f *recordedFile) bool {
	if f == nil || !r.onlyWrites || f.unsyncedWrites <= maxSeparateWrites || r.syncSpans(f) != nil {
		return false
	}
	return bits.OnesCount(uint(f.unsyncedWrites)) > 1
}

// callReturned is called when a thread's previous call is known to be over.
func (r *recorder) callReturned(thread uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endWrite(thread)
}

// endWrite forgets a thread's last write, which is over. If that has synced itself, it is recorded at once.
func (r *recorder) endWrite(thread uint32) {
	w := r.writes[thread]
	if w == nil {
		return
	}
	if w.syncs {
		r.recordContents(w.file)
	} else {
		w.file.unread = append(w.file.unread, w.span)
	}
	delete(r.writes, thread)
}

// syncSpans returns where writes to f that sync themselves may be under way.
func (r *recorder) syncSpans(f *recordedFile) (spans []byteRange) {
	for _, w := range r.writes {
		if w.file == f && w.syncs {
			spans = append(spans, w.span)
		}
	}
	return spans
}

// recordWrites records what has happened to the files that had a name at the last look, or that sync themselves.
func (r *recorder) recordWrites() {
	files := slices.Collect(maps.Values(r.names))
	for thread, w := range r.writes {
		if w.hasReturned() {
			r.endWrite(thread)
		} else if w.syncs {
			files = append(files, w.file)
		}
	}
	r.recordEach(files)
}

// recordEach calls recordContents once for each of files, in the order in which they were found.
func (r *recorder) recordEach(files []*recordedFile) {
	slices.SortFunc(files, func(a, b *recordedFile) int { return cmp.Compare(a.number, b.number) })
	for _, f := range slices.Compact(files) {
		r.recordContents(f)
	}
}

// recordContents records how a file differs from what has been recorded. If a write that syncs itself has made
// any of that difference, it records a sync too.
func (r *recorder) recordContents(f *recordedFile) {
	if f.mode.IsDir() {
		return
	}
	spans := append(f.unread, byteRange{f.contents.Size, maxOffset})
	f.unread = nil
	for _, w := range r.writes {
		if w.file == f {
			spans = append(spans, w.span)
		}
	}
	size, sectors, err := f.readChanges(spans)
	if err != nil {
		r.failLocked(err)
		return
	}

	if size < f.contents.Size {
		r.record(change{Kind: truncated, File: f.number, Path: f.path, Text: "the truncation of " + f.quoted(), Size: size})
		f.contents = f.contents.resized(size)
	}
	maps.DeleteFunc(sectors, func(at int64, sector []byte) bool { return bytes.Equal(sector, f.contents.sector(at)) })
	if len(sectors) == 0 && size == f.contents.Size {
		return
	}
	c := change{Kind: written, File: f.number, Path: f.path, Text: "a write to " + f.quoted(), OldSize: f.contents.Size, Size: size, Sectors: sectors}
	isSynced := slices.ContainsFunc(r.syncSpans(f), func(s byteRange) bool { return c.alters(f.contents, s) })
	r.record(c)
	f.contents.Size = size
	f.contents.setSectors(sectors)

	if isSynced {
		done := f.syncChange()
		done.Covers, f.unsyncedWrites = r.count, 0
		r.record(done)
	}
}

// readChanges returns the size of f, and those sectors in the pages of spans that differ from f.contents, by offset.
func (f *recordedFile) readChanges(spans []byteRange) (size int64, sectors map[int64][]byte, err error) {
	info, err := f.openFile.Stat()
	if err != nil {
		return 0, nil, err
	}
	size, sectors = info.Size(), map[int64][]byte{}
	for _, s := range joined(spans) {
		s.to = min(s.to, size)
		if s.from >= s.to {
			continue
		}
		var now contents
		if err := now.update(f.openFile, s); err != nil {
			return 0, nil, err
		}
		if now.Size < size { // it has just been truncated
			return f.readChanges(spans)
		}
		if now.Size > size { // the next look gets the rest
			now = now.resized(size)
		}
		for page := pageStart(s.from); page < s.to; page += pageSize {
			if bytes.Equal(now.Pages[page], f.contents.Pages[page]) {
				continue
			}
			for at := page; at < page+pageSize; at += sectorSize {
				if !bytes.Equal(now.sector(at), f.contents.sector(at)) {
					sectors[at] = now.sector(at)
				}
			}
		}
	}
	return size, sectors, nil
}

// joined sorts spans, and joins those that touch each other.
func joined(spans []byteRange) (all []byteRange) {
	slices.SortFunc(spans, func(a, b byteRange) int { return cmp.Compare(a.from, b.from) })
	for _, s := range spans {
		if last := len(all) - 1; last >= 0 && s.from <= all[last].to {
			all[last].to = max(all[last].to, s.to)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// alters reports whether the write c adds or changes a byte in s, if the file held before.
func (c change) alters(before contents, s byteRange) bool {
	if s.overlaps(byteRange{c.OldSize, c.Size}) {
		return true
	}
	for at, sector := range c.Sectors {
		from, to := max(s.from-at, 0), min(s.to-at, sectorSize)
		if from < to && !bytes.Equal(sector[from:to], before.sector(at)[from:to]) {
			return true
		}
	}
	return false
}
