package node

import "encoding/binary"

// This code only supports old data directories; it is not part of the lesson. In earlier releases, the file
// "epoch", which holds the HardState, had 32 bytes. It lacked the field Owner, and its field Step could be 0. Open
// accepts such a file and fills in both fields.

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

// ownerOfOldFile works out which node wrote an old "epoch" file, since the old format has no Owner field. That is
// possible only if the node was the leader: the leader of term 2.n3 must be n3. Otherwise ownerOfOldFile returns 0.
func (s HardState) ownerOfOldFile() ID {
	if !s.Leads {
		return 0
	}
	return s.Term.Leader()
}

// HasSavedStep reports whether the file "epoch" records which step the directory belongs to. That is always true after the first Sync.
func (r *Replica) HasSavedStep() bool { return r.saved.Step != 0 }
