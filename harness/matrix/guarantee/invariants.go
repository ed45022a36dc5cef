package guarantee

// invariants are the rules inside a cluster, grouped by what they protect.
var invariants = []Guarantee{
	{
		Kind: Invariant, names: []string{"persist before sending", "persistence", "torn until repaired"},
		Rule:     "A node persists its state before it sends a message that depends on it.",
		Harm:     "A power failure loses an acknowledged write, or a node forgets its vote.",
		sections: []string{theOrder},
	},
	{
		Kind: Invariant, names: []string{"acknowledged means safe", "commit on acks", "count only what a follower has", "a quorum is a majority"},
		Rule:     "An entry is committed only when a quorum has it on disk.",
		Harm:     "Losing one node loses acknowledged writes.",
		sections: []string{quorums},
	},
	{
		Kind: Invariant, names: []string{"committed by the leader", "applied is committed and safe", "committed is in the log"},
		Rule:     "A node applies only entries that its leader has committed.",
		Harm:     "Clients read writes that are later undone.",
		sections: []string{oneLeader},
	},
	{
		Kind: Invariant, names: []string{"committed entries stay", "applied never falls"},
		Rule:     "A committed entry is never removed or replaced.",
		Harm:     "Writes disappear after they were acknowledged or read.",
		sections: []string{fencing, neverLost},
	},
	{
		Kind: Invariant, names: []string{"leaders have everything", "vote for a log that is up to date", "a leader's log is whole", "the best log is promoted"},
		Rule:     "Only a node that has every committed entry may lead.",
		Harm:     "A new leader erases acknowledged writes from all nodes.",
		sections: []string{oneLeader, neverLost},
	},
	{
		Kind: Invariant, names: []string{"log matching", "a sent message must not change", "a reign begins with an entry"},
		Rule:     "Logs that share an entry are identical up to that entry, and all converge on the leader's log.",
		Harm:     "Nodes apply different commands, and give different answers for the same key.",
		sections: []string{oneLeader, logMatching},
	},
	{
		Kind: Invariant, names: []string{"a replaced leader is not followed", "term"},
		Rule:     "A node that has seen a later term rejects the leaders of earlier terms.",
		Harm:     "Two leaders acknowledge writes at once, and one leader's writes are lost.",
		sections: []string{fencing},
	},
	{
		Kind: Invariant, names: []string{"one leader per term", "fence before you lead", "lead on votes", "one vote per term", "one role at a time", "enter a term before you vote in it"},
		Rule:     "A term has at most one leader, and winning an election takes the votes of a quorum.",
		Harm:     "Two leaders overwrite each other's acknowledged writes.",
		sections: []string{fencing, vote},
	},
	{
		Kind: Invariant, names: []string{"campaign on pre-votes", "no vote while a leader lives"},
		Rule:     "No election begins while a quorum still gets the leader's heartbeats.",
		Harm:     "Unnecessary elections interrupt clients, and a leader with a lease serves stale reads.",
		sections: []string{preVote},
	},
	{
		Kind: Delay, names: []string{"lead only with a quorum"}, // how soon is our choice
		Rule:     "A leader steps down when it has lost its quorum.",
		Harm:     "Clients wait at a leader that can commit nothing.",
		sections: []string{stepDown},
	},
	{
		Kind: Invariant, names: []string{"step down before you hand over"},
		Rule:     "A leader steps down before it transfers leadership.",
		Harm:     "A leader with a lease serves stale reads while its successor accepts writes.",
		sections: []string{stepDown},
	},
	{
		Kind: Invariant, names: []string{"read on acks", "reads are up to date"},
		Rule:     "A node answers a linearizable read only once it is sure to have every committed write.",
		Harm:     "A client reads an old value after a newer one was acknowledged.",
		sections: []string{staleReads, readIndex},
	},
	{
		Kind: Invariant, names: []string{"caught up", "stated lag"},
		Rule:     "A follower answers reads only after it has caught up, and reports its lag correctly.",
		Harm:     "A client gets much older data than it was promised.",
		sections: []string{lag},
	},
	{
		Kind: Invariant, names: []string{"committed entries get applied", "every member gets the log"},
		Rule:     "Every committed entry reaches every member's map.",
		Harm:     "Writes are never answered, or a node serves stale data indefinitely.",
		sections: []string{oneLeader},
	},
	{
		Kind: Invariant, names: []string{"a snapshot has what the log lacks", "the log has what is not applied"},
		Rule:     "The log is compacted only up to the last entry of a snapshot that is on disk.",
		Harm:     "After a restart, a node has lost acknowledged writes, or cannot start.",
		sections: []string{compaction},
	},
	{
		Kind: Invariant, names: []string{"a snapshot is of one position", "a snapshot is of the log", "the state is in the map"},
		Rule:     "A snapshot holds exactly the state after one entry of the log.",
		Harm:     "A node that starts from it loses writes, or applies them twice.",
		sections: []string{snapshots},
	},
	{
		Kind: Invariant, names: []string{"members are in the log", "one change at a time", "valid membership changes", "a leader is a voter"},
		Rule:     "The log determines the membership, which changes one node at a time.",
		Harm:     "Two majorities need not overlap, so two leaders can lose each other's writes.",
		sections: []string{membership},
	},
	{
		Kind: Invariant, names: []string{"no voter with an empty disk"},
		Rule:     "A node votes only after it has caught up.",
		Harm:     "An empty node helps to elect a leader that lacks acknowledged writes.",
		sections: []string{lostDisk},
	},
	{
		Kind: Invariant, names: []string{"clusters stay apart", "a forced cluster has its keys"},
		Rule:     "A disk keeps its own cluster's data, and accepts none from another cluster.",
		Harm:     "An operator's restore or mistake destroys keys, or mixes two stores.",
		sections: []string{lostDisk},
	},
	{
		Kind: Invariant, names: []string{"a group has only its own keys", "frozen keys are not locked", "versions only grow"},
		Rule:     "A key moves to another group with its last value and version, and leaves nothing behind.",
		Harm:     "After a move, a write is lost, or an old value or version comes back.",
		sections: []string{rebalancing},
	},
	{
		Kind: Invariant, names: []string{"rest", "at rest", "memory is counted", "one answer"},
		Rule:     "Every request completes exactly once, and releases its resources.",
		Harm:     "The store leaks memory, connections or locks, until it refuses clients or crashes.",
		sections: []string{backpressure},
	},
	{
		Kind: Invariant, names: []string{"replay"},
		Rule:     "A node is deterministic: its behaviour depends only on its inputs.",
		Harm:     "Replicas can diverge, and failures cannot be reproduced.",
		sections: []string{sameLog},
	},
}
