package power

// This file follows the writes that sync themselves, as those through a descriptor with O_DSYNC do.
// The kernel reports a call before it is carried out, and never its result. So the supply notes where a
// write will go, and reads those pages from the file once the thread is known to be past it.

// syncWrite is a write that syncs itself.
type syncWrite struct {
	file   *inode
	span   byteRange
	length int64 // 0 unless it goes to the descriptor's position, which other threads may move first

	appended int64 // how many bytes it appends; 0 unless it goes to the file's end, wherever that is by then
}

// noteSyncWrites is called when the program asks for writes that sync themselves.
func (s *Supply) noteSyncWrites() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.usesSyncWrites && s.OnSyncWrites != nil {
		s.OnSyncWrites()
	}
	s.usesSyncWrites = true
}

// beforeSyncWrite is called before a thread makes w, to the file at path. It reports whether that write may
// happen.
func (s *Supply) beforeSyncWrite(thread uint32, path string, w syncWrite) bool {
	n, inside := s.locate(path)
	return n == nil || s.admitSync(inside, false, func() error {
		w.file = n
		for _, other := range s.writes {
			if other.file == n && other.length > 0 && w.length > 0 { // either may come first
				other.span.to += w.length
				w.span.to += other.length
			}
		}
		s.writes[thread] = &w
		return nil
	})
}

// callReturned is called when a thread's previous call is known to be over.
func (s *Supply) callReturned(thread uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finishWrite(thread)
}

// finishWrite makes a thread's last write durable. The caller must hold s.mu.
func (s *Supply) finishWrite(thread uint32) {
	if w := s.writes[thread]; w != nil {
		delete(s.writes, thread)
		s.noteErrorLocked(w.file.sync(w.span))
	}
}
