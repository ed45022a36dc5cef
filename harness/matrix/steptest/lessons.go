package steptest

import "zeyrho/harness/rig/feature"

// lesson is a scenario that a step passes, and the reason why.
type lesson struct {
	scenario    string
	without     place  // a cell that fails for lack of the idea; zero if the question is new with this step
	title       string // the guarantee
	test        string // what the scenario does
	before, now string // what happens there, and here
	function    string // the function that makes the difference, as package zoo names it
	bug         string // the zoo's bug that breaks this rule in that function, and so turns the scenario red
}

// shows reports whether a lesson of step rests on the cell at p.
func (l lesson) shows(step string, p place) bool {
	return p == l.without || p.scenario == l.scenario && feature.Step(p.column) == step
}

// lessons holds each step's lessons, beginning with its chapter's main one.
var lessons = map[string][]lesson{
	"01": {
		{
			scenario: "baseline",
			title:    "The store behaves like a map with versions",
			test:     "A client sends random commands, and a model checks every answer.",
			now:      "Each command gets the next version, and is applied only if its condition holds.",
			function: "kv.Map.Apply",
			bug:      "01c",
		},
	},
	"02": {
		{
			scenario: "contention", without: place{"contention", "01"},
			title:    "Concurrent goroutines lose no updates",
			test:     "Many goroutines update the same few keys at once.",
			before:   "Goroutines raced on the map, and lost updates or crashed.",
			now:      "A lock lets only one command change the map at a time.",
			function: "locked.Map.Do",
			bug:      "02w1",
		},
		{
			scenario: "many-processes", without: place{"many-processes", "01"},
			title:    "Processes share one store",
			test:     "Several processes use the store at once.",
			before:   "Each process had its own map, and never saw the others' writes.",
			now:      "All processes append to one log in a shared file.",
			function: "mapped.Store.write",
			bug:      "02w3",
		},
	},
	"03": {
		{
			scenario: "lost-reply", without: place{"blind-retry", "03"},
			title:    "A retried write is applied only once",
			test:     "The reply to a write is lost, and the client retries.",
			before:   "Without a session, the retry was applied a second time.",
			now:      "The server recognises the request's sequence number, and returns the saved reply.",
			function: "session.Table.Answer",
			bug:      "03w3",
		},
		{
			scenario: "client-paused", without: place{"client-paused", "02"},
			title:    "A paused client blocks nobody else",
			test:     "A client is paused in the middle of a request.",
			before:   "Clients took the store's lock themselves, so a paused client could hold it indefinitely.",
			now:      "Only the server takes the lock, after it has read the whole request.",
			function: "server.Server.change",
			bug:      "03x3",
		},
	},
	"04": {
		{
			scenario: "kill-restart", without: place{"kill-restart", "03"},
			title:    "Acknowledged writes survive kill -9",
			test:     "The server is killed and restarted while clients write.",
			before:   "The map was only in memory, so acknowledged writes were lost.",
			now:      "Each command is logged before it is applied and acknowledged.",
			function: "durable.Engine.Commit",
			bug:      "04w2",
		},
		{
			scenario: "power-loss", without: place{"power-loss", "03"},
			title:    "Acknowledged writes survive a power failure",
			test:     "The power fails while clients write.",
			before:   "Nothing was written to disk.",
			now:      "A write is acknowledged only after fsync returns.",
			function: "journal.Journal.Sync",
			bug:      "04w3",
		},
		{
			scenario: "lost-reply-and-kill", without: place{"lost-reply-and-kill", "03"},
			title:    "A retry after a restart is applied only once",
			test:     "The reply to a write is lost, the server is killed, and the client retries.",
			before:   "The restarted server had lost both the write and the session.",
			now:      "Sessions are in the log too, so replaying it restores them.",
			function: "durable.Engine.replay",
			bug:      "04w4",
		},
	},
	"05": {
		{
			scenario: "disk-gone", without: place{"disk-gone", "04"},
			title:    "Acknowledged writes survive the loss of a disk",
			test:     "A node's disk is lost for good.",
			before:   "The only copy of the data was on that disk.",
			now:      "A write is acknowledged only after a quorum has persisted it.",
			function: "replication.Replication.advanceCommitIndex",
			bug:      "05x41",
		},
		{
			scenario: "bad-network",
			title:    "Followers stay consistent on an unreliable network",
			test:     "Messages between nodes are lost, delayed and duplicated, and followers restart.",
			now:      "A follower accepts entries only if the previous entry matches. Otherwise the leader retries from an earlier entry.",
			function: "replication.Replication.appendEntries",
			bug:      "05a",
		},
		{
			scenario: "hasty-promotion",
			title:    "Promoting a node never leaves two active leaders",
			test:     "The operator promotes a follower while the old leader is still running.",
			now:      "The old leader is fenced first: the other nodes move to a later term, and reject its entries.",
			function: "steps/05-replication/host.Fence",
			bug:      "05w3",
		},
	},
	"06": {
		{
			scenario: "months-of-writes", without: place{"months-of-writes", "05"},
			title:    "Disk use stays bounded",
			test:     "Clients overwrite a few keys many times.",
			before:   "The log kept every write, so it grew without limit.",
			now:      "Log compaction discards the entries that a snapshot covers.",
			function: "catchup.Catchup.compact",
			bug:      "06w1",
		},
		{
			scenario: "late-joiner", without: place{"late-joiner", "05"},
			title:    "A new node catches up from a snapshot",
			test:     "An empty node joins after many writes.",
			before:   "The leader sent it every entry ever written.",
			now:      "The leader sends a snapshot, and then only the later entries.",
			function: "catchup.Catchup.sendChunk",
			bug:      "06w3",
		},
		{
			scenario: "many-keys", without: place{"many-keys", "05"},
			title:    "Scans stay fast in a large store",
			test:     "A client scans a store with many keys, one page at a time.",
			before:   "The map was unordered, so each page had to visit every key.",
			now:      "The keys are in a sorted tree.",
			function: "tree.view.Scan",
			bug:      "06x55",
		},
	},
	"07": {
		{
			scenario: "leader-dies", without: place{"leader-dies", "06"},
			title:    "The cluster replaces a dead leader by itself",
			test:     "The leader is killed while clients write.",
			before:   "Writes stopped until an operator promoted another node.",
			now:      "A follower starts an election when the leader's heartbeats stop.",
			function: "raft.Raft.Tick",
			bug:      "07w2",
		},
		{
			scenario: "wrong-promotion", without: place{"wrong-promotion", "06"},
			title:    "A new leader has every committed write",
			test:     "The leader dies, and the operator picks a follower that is behind.",
			before:   "Each write was on a majority, but the promoted node missed some.",
			now:      "A node votes only for a candidate whose log is at least as up to date as its own.",
			function: "raft.Raft.IsUpToDate",
			bug:      "07x1",
		},
		{
			scenario: "leader-paused", without: place{"leader-paused", "06"},
			title:    "A deposed leader serves no stale reads",
			test:     "The leader is paused, replaced, and then resumed.",
			before:   "The old leader answered reads from stale data.",
			now:      "The leader answers a read only after a quorum confirms that it is still the leader (ReadIndex).",
			function: "replication.Replication.ledAt",
			bug:      "07w3",
		},
		{
			scenario: "split", without: place{"split", "06"},
			title:    "A network partition causes no split brain",
			test:     "The network is partitioned, with the leader in the minority.",
			before:   "The leader in the minority kept serving stale reads.",
			now:      "A leader without a quorum cannot confirm reads, so it serves none.",
			function: "replication.Replication.mayRead",
			bug:      "07s",
		},
		{
			scenario: "follower-reads", without: place{"follower-reads", "06"},
			title:    "Reads from a follower are linearizable",
			test:     "Clients read from followers while others write.",
			before:   "A follower answered from its own data, however stale.",
			now:      "The follower asks the leader for the commit index, and waits until it has applied that entry.",
			function: "reads.Reads.receiveReadIndex",
			bug:      "07x10",
		},
		{
			scenario: "figure-8",
			title:    "A committed entry is never overwritten",
			test:     "Leaders change as in Figure 8 of the Raft paper.",
			now:      "A leader commits an entry by counting replicas only if the entry is from its own term.",
			function: "replication.Replication.advanceCommitIndex",
			bug:      "07n",
		},
	},
	"08": {
		{
			scenario: "multi-key", without: place{"multi-key", "07-election"},
			title:    "A transfer between two keys is atomic",
			test:     "Clients move money between accounts while others check the total.",
			before:   "A transfer took two commands, and readers saw the state in between.",
			now:      "A transaction writes all its keys at one version, or none of them.",
			function: "mvcc.Map.ApplyTxn",
			bug:      "08x15",
		},
		{
			scenario: "on-call", without: place{"write-skew", "08"},
			title:    "Serializable transactions prevent write skew",
			test:     "Two doctors each go off call if the other is still on call.",
			before:   "Under snapshot isolation, both went off call: write skew.",
			now:      "A serializable transaction validates all its reads at commit.",
			function: "mvcc.Map.Conflict",
			bug:      "08w2",
		},
		{
			scenario: "two-leaders", without: place{"one-leader", "08"},
			title:    "Two groups handle more writes than one",
			test:     "Clients send six nodes more writes than one disk can handle.",
			before:   "In one group of six, every disk took every write, and fell behind.",
			now:      "Each key belongs to one shard, so the groups share the writes.",
			function: "partition.Groups.of",
			bug:      "08x45",
		},
		{
			scenario: "two-banks",
			title:    "A transaction across groups is atomic",
			test:     "Clients move money between two groups, and both groups lose their leaders.",
			now:      "Two-phase commit: the other groups prepare, and then the primary group decides.",
			function: "coordinator.Commit",
			bug:      "08p",
		},
		{
			scenario: "coordinator-dies", without: place{"blocking-commit", "08"},
			title:    "A dead coordinator leaves no keys locked",
			test:     "The coordinator dies in the middle of a commit.",
			before:   "In plain two-phase commit, its keys stayed locked.",
			now:      "A client that needs one of the keys asks the primary group for the outcome.",
			function: "coordinator.Settle",
			bug:      "08x40",
		},
	},
}

// plannedFailures says in a few words what goes wrong in each scenario that a step must fail.
var plannedFailures = map[string]string{
	"contention":          "concurrent goroutines lose updates or crash",
	"many-processes":      "processes do not see each other's writes",
	"client-paused":       "a paused client blocks all writers",
	"lost-reply-and-kill": "a restart loses writes and sessions",
	"kill-restart":        "kill -9 loses every write",
	"power-loss":          "a power failure loses acknowledged writes",
	"disk-gone":           "losing the disk loses all data",
	"wrong-promotion":     "promoting the wrong node loses writes",
	"months-of-writes":    "the log grows without limit",
	"many-keys":           "each page of a scan visits every key",
	"follower-reads":      "followers serve stale reads",
	"late-joiner":         "a new node has to fetch the whole log",
	"leader-dies":         "writes stop when the leader dies",
	"leader-paused":       "a deposed leader serves stale reads",
	"split":               "a partitioned leader serves stale reads",
	"multi-key":           "readers see half of a transfer",
	"any-successor":       "a control plane that promotes any node loses writes",
	"fenced-leader":       "without ReadIndex, a fenced leader serves stale reads",
	"plane-dies":          "there is no failover while the control plane is down",
}
