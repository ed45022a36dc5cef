package frame

import "hash/crc32"

// offsets says where in the cycle of draws a test begins; see choose. Consecutive numbers make sure that a list of
// tests draws everything at every seed. Some wrong stores turn red only with what seed 1 draws, so a test keeps its number.
var offsets = map[string]uint64{
	// The stages.
	"kill": 0, "kill-restart": 1, "on-the-disk": 2, "disk-full": 3, "lost-reply-and-kill": 4,
	"one-map": 5, "all-die": 6, "leader-burns": 7, "follower-returns": 8, "on-the-disks": 9,
	"months-of-writes": 10, "long-gone": 11,
	"leader-dies": 12, "split": 13, "leader-paused": 14, "held-writes": 15, "forgotten-vote": 16,
	"stale-log": 17, "late-message": 18, "figure-8": 19, "five-nodes": 20,
	"multi-key": 21,

	// Members.
	"spare-disks": 0, "spare-votes": 1, "replace-one": 2, "spare-ahead": 3, "new-quorum": 4, "members-restart": 5,
	"list-in-snapshot": 6, "change-undone": 7, "undone-by-snapshot": 8, "undone-after-snapshot": 9,
	"stranger-asks": 10, "newcomer-votes": 11, "bad-lists": 12, "two-at-once": 13, "one-at-a-time": 14,
	"no-show": 15, "slow-newcomer": 16, "wrong-node": 17, "leader-leaves": 18, "half-removed": 19, "own-vote": 20,
	"removed-returns": 21, "down-to-one": 22, "own-term": 23, "replace-all": 24, "churn": 25,
}

// offsetOf returns a test's offset. A new test needs no entry in offsets.
func offsetOf(test string) uint64 {
	if offset, ok := offsets[test]; ok {
		return offset
	}
	return uint64(crc32.ChecksumIEEE([]byte(test)))
}
