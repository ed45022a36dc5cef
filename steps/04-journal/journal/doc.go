// Package journal implements a write-ahead log (WAL) that survives a power failure at any moment.
//
// A journal is a list of numbered entries, kept in append-only files. An appended entry is durable
// once Sync has returned. After a crash, Open finds every durable entry, and perhaps some later
// ones. The result is always a prefix of what was appended, without gaps.
//
// A frame that was being written when the power failed is torn, and Open truncates it. But first
// Open rules out corruption. Every frame records how far the journal was known to be synced when
// the frame was written. Suppose entry 2 is bad, and the frame of entry 3 says "synced up to 2".
// That frame proves the sync: entry 2 was durable once, so no power failure tore it. Open then
// truncates nothing and reports which byte of which file is damaged.
//
// Some corruption looks exactly like a torn write. The last sync is the weak spot, because no later frame
// proves it. If every frame is synced on its own, that affects only the last frame. If the last sync covered
// several frames, Close adds an empty frame as their proof, but a killed process never calls Close. Frames
// without a proof that are damaged or lost look as if they had never been completed. Open also misses a
// lost last sector that held several small frames together with their proofs, and a last file that is gone
// or was truncated between two frames. Only a replica can detect those losses (step 05).
//
// Only one goroutine may use a Journal, with one exception: see Read. A Journal does not
// know what its entries mean.
//
// # Files
//
// A journal is a series of files, the segments, so that its beginning can be thrown away.
// segment.go and frame.go describe the format byte by byte. Every 64 KiB or so, the journal
// remembers where a frame begins, so that Read need not start at the top of a file.
//
// A new segment is started in this order:
//
//  1. The old segment is synced, so that only the last segment can have a torn end.
//  2. The new segment's header is written under a temporary name and synced.
//  3. The file is renamed. So no half-made header ever has a real name.
//  4. The directory is synced, because syncing a file does not make its name durable.
//
// Only then is the first frame written.
//
// # When a write or a sync fails
//
// An append may fail with half a frame written: the disk is full, say. The caller is told
// that the write did not happen, and that must still be true after the next crash. So Append
// truncates the frame and syncs the file. Then the journal carries on.
//
// A sync is tried only once. When Linux cannot write a page, it reports the error once and
// marks the page as clean, so a second sync would succeed without writing anything. After a
// failed sync the journal has failed permanently. The same happens if somebody removes the last
// segment, moves it away or changes its length while the journal is open: an entry written
// there would never be found again. An overwrite that keeps the length goes unnoticed until the next Open.
//
// # What Open does after reading
//
// Reading an entry does not show that it is on the disk. The previous process may have been
// killed between a write and its sync, and then the entry exists only in the page cache.
// So Open syncs the last segment and the directory before it returns.
//
// If the previous process ended because a sync failed, another sync is not enough. So Open
// first writes the end of the journal again, the same bytes in the same place, which gives
// the operating system something to write; see [zeyrho/steps/04-journal/disk.Rewriter]. A
// power failure in the middle of this cannot tear anything, because the old bytes and the
// new are the same. The rewrite is short: it need cover only the entries that no later frame records as synced,
// which as a rule are those of the last commit.
package journal
