package node

import "encoding/binary"

// This file only supports old data; it is not part of the lesson. A file "epoch" from an earlier
// release has 32 bytes and no Owner, and its Step may be 0. Open accepts it and fills in both fields.

const oldFileSize = 32

// widenOldFile converts the contents of an old, 32-byte epoch file to the current format, with an Owner of 0.
// If b has a different size or a wrong checksum, it returns b unchanged.
func widenOldFile(b []byte) []byte {
	if len(b) != oldFileSize {
		return b
	}
	fields := string(b[:oldFileSize-4])
	if string(withChecksum([]byte(fields))) != string(b) {
		return b
	}
	return withChecksum(binary.LittleEndian.AppendUint16([]byte(fields), 0))
}

// ownerOfOldFile returns the node that wrote an old epoch file, which has no Owner, or 0 if that is
// unknown. Only a leader's file reveals its owner: a node that leads term 2.n3 must be n3.
func (s HardState) ownerOfOldFile() ID {
	if !s.Leads {
		return 0
	}
	return s.Term.Leader()
}

// HasSavedStep reports whether the file "epoch" records which step the directory belongs to. That is always true after the first Sync.
func (r *Replica) HasSavedStep() bool { return r.saved.Step != 0 }
