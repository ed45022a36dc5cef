package node

import "encoding/binary"

// This file is not part of the lesson. An epoch file from an earlier release has 32 bytes and no
// Owner, and its Step may be 0. Open accepts it and fills in both.

const oldFileSize = 32

// widenOldFile returns an intact file of 32 bytes in today's format, with an Owner of 0. It returns any
// other file as it is.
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

// ownerOfOldFile returns the node that wrote a file without an Owner, or 0 if that is unknown.
// Only a leader's file shows it: whoever leads term 2.n3 is n3.
func (s HardState) ownerOfOldFile() ID {
	if !s.Leads {
		return 0
	}
	return s.Term.Leader()
}

// HasSavedStep reports whether the epoch file on the disk names a step. It does after the first Sync.
func (r *Replica) HasSavedStep() bool { return r.saved.Step != 0 }
