package journal

import "fmt"

// Recovery describes what Open found and did.
type Recovery struct {
	Entries  uint64 // number of entries in the journal
	Segments int
	Bytes    int64
	Created  bool  // true if Open found no journal and created one
	Torn     *Torn // the partial write that Open truncated from the end of the journal, or nil
}

// Torn describes a torn (partial) write that Open truncated from the end of a journal. Normally those bytes were
// never reported as durable. The exception is a last frame that was synced and later corrupted: Open can mistake
// such a frame for a torn write.
type Torn struct {
	File  string // name of the file that was truncated
	At    int64  // the file offset at which the file was truncated
	Bytes int64  // number of bytes removed
	Why   string // what was wrong with the first frame that was removed
}

// String returns the recovery as a sentence.
func (r Recovery) String() string {
	if r.Created {
		return "a new journal"
	}
	text := fmt.Sprintf("%s in %s, %d bytes", counted(r.Entries, "entry", "entries"), counted(uint64(r.Segments), "segment", "segments"), r.Bytes)
	if t := r.Torn; t != nil {
		text += fmt.Sprintf("; truncated a torn write of %d bytes from %s at offset %d (%s)",
			t.Bytes, t.File, t.At, t.Why)
	}
	return text
}

func counted(n uint64, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprint(n, " ", many)
}

// Damage is the error for a damaged journal. It wraps ErrDamaged.
type Damage struct {
	File  string // the damaged file; if a file is missing, the file after the gap
	At    int64  // offset of the first bad frame; 0 if the whole file is bad
	Entry uint64 // index of the first lost entry
	Why   error
}

// Error reports where the damage is and what can be done.
func (d *Damage) Error() string {
	cut := fmt.Sprintf("remove all later files and truncate this file to %d bytes", d.At)
	if d.At == 0 {
		cut = "remove this file and all later files"
	}
	return fmt.Sprintf("%v: %s. Nothing has been changed. "+
		"Restore the directory from a backup; or, to give up entry %d and everything after it, %s",
		ErrDamaged, d.Details(), d.Entry, cut)
}

// Details returns where and what the damage is. It leaves out the repair advice that Error gives, which
// is right only for a store without replicas.
func (d *Damage) Details() string {
	return fmt.Sprintf("%s, offset %d, entry %d: %v", d.File, d.At, d.Entry, d.Why)
}

// Unwrap returns ErrDamaged and the cause, for errors.Is.
func (d *Damage) Unwrap() []error { return []error{ErrDamaged, d.Why} }
