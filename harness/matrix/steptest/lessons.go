package steptest

import "zeyrho/harness/rig/feature"

// lesson is a scenario that a step passes, and the reason why.
type lesson struct {
	scenario    string
	without     place  // a cell that fails for lack of the idea; zero if the question is new with this step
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
			now:      "Each command gets the next version, and is applied if its condition holds.",
			function: "kv.Map.Apply",
			bug:      "01c",
		},
	},
	"02": {
		{
			scenario: "contention", without: place{"contention", "01"},
			before:   "Two goroutines changed the map at once: lost updates, or a crash.",
			now:      "A lock lets one command in at a time.",
			function: "locked.Map.Do",
			bug:      "02w1",
		},
		{
			scenario: "many-processes", without: place{"many-processes", "01"},
			before:   "Each process had its own map, and never saw the others' writes.",
			now:      "All processes append to one log in a shared file.",
			function: "mapped.Store.write",
			bug:      "02w3",
		},
	},
	"03": {
		{
			scenario: "lost-reply", without: place{"blind-retry", "03"},
			before:   "Without a session, the retry was applied a second time.",
			now:      "The server knows the request's number, and repeats its answer.",
			function: "session.Table.Answer",
			bug:      "03w3",
		},
		{
			scenario: "client-paused", without: place{"client-paused", "02"},
			before:   "Clients took the store's lock themselves, so one could keep it.",
			now:      "Only the server takes the lock, once it has the whole request.",
			function: "server.Server.change",
			bug:      "03x3",
		},
	},
	"04": {
		{
			scenario: "kill-restart", without: place{"kill-restart", "03"},
			before:   "The map was only in memory, so acknowledged writes were gone.",
			now:      "Each command is logged before it is applied and answered.",
			function: "durable.Engine.Commit",
			bug:      "04w2",
		},
		{
			scenario: "power-loss", without: place{"power-loss", "03"},
			before:   "Nothing had reached a disk.",
			now:      "No client is answered until fsync has returned.",
			function: "journal.Journal.Sync",
			bug:      "04w3",
		},
		{
			scenario: "lost-reply-and-kill", without: place{"lost-reply-and-kill", "03"},
			before:   "The new process knew neither the write nor who had asked for it.",
			now:      "Sessions are in the log too, and a restart replays them.",
			function: "durable.Engine.replay",
			bug:      "04w4",
		},
	},
	"05": {
		{
			scenario: "disk-gone", without: place{"disk-gone", "04"},
			before:   "There was one copy, and it was gone with its disk.",
			now:      "A write is acknowledged only when a quorum of disks has it.",
			function: "replication.Replication.advanceCommitIndex",
			bug:      "05x41",
		},
		{
			scenario: "bad-network",
			now:      "A follower takes entries only if they fit its log, and the leader goes back until they do.",
			function: "replication.Replication.appendEntries",
			bug:      "05a",
		},
		{
			scenario: "hasty-promotion",
			now:      "The old leader is fenced first: the others enter a later term, and so refuse it.",
			function: "steps/05-replication/host.Fence",
			bug:      "05w3",
		},
	},
	"06": {
		{
			scenario: "months-of-writes", without: place{"months-of-writes", "05"},
			before:   "The log kept every write for ever.",
			now:      "The entries that a snapshot covers are dropped.",
			function: "catchup.Catchup.compact",
			bug:      "06w1",
		},
		{
			scenario: "late-joiner", without: place{"late-joiner", "05"},
			before:   "It was sent every entry that had ever been written.",
			now:      "It is sent a snapshot, and then only the entries after it.",
			function: "catchup.Catchup.sendChunk",
			bug:      "06w3",
		},
		{
			scenario: "many-keys", without: place{"many-keys", "05"},
			before:   "The map had no order, so each page looked at every key.",
			now:      "The keys are in a sorted tree.",
			function: "tree.view.Scan",
			bug:      "06x55",
		},
	},
	"07": {
		{
			scenario: "leader-dies", without: place{"leader-dies", "06"},
			before:   "Nobody could write until a person named a successor.",
			now:      "A node that hears no leader asks the others for their votes.",
			function: "raft.Raft.Tick",
			bug:      "07w2",
		},
		{
			scenario: "wrong-promotion", without: place{"wrong-promotion", "06"},
			before:   "A majority had each write, but the promoted node lacked some.",
			now:      "Nobody votes for a log that is less up to date than their own.",
			function: "raft.Raft.IsUpToDate",
			bug:      "07x1",
		},
		{
			scenario: "leader-paused", without: place{"leader-paused", "06"},
			before:   "The old leader answered reads from its old data.",
			now:      "It answers only once a quorum confirms that it leads (ReadIndex).",
			function: "replication.Replication.ledAt",
			bug:      "07w3",
		},
		{
			scenario: "split", without: place{"split", "06"},
			before:   "The minority's leader went on answering reads: split brain.",
			now:      "Without a quorum it can confirm no read, so it answers none.",
			function: "replication.Replication.mayRead",
			bug:      "07s",
		},
		{
			scenario: "follower-reads", without: place{"follower-reads", "06"},
			before:   "A follower answered from its own copy, however old.",
			now:      "It asks the leader how far the log is committed, and waits.",
			function: "reads.Reads.receiveReadIndex",
			bug:      "07x10",
		},
		{
			scenario: "figure-8",
			now:      "A leader counts copies only for an entry of its own term.",
			function: "replication.Replication.advanceCommitIndex",
			bug:      "07n",
		},
	},
	"08": {
		{
			scenario: "multi-key", without: place{"multi-key", "07-election"},
			before:   "A transfer took two commands, and others looked in between.",
			now:      "A transaction writes all its keys at one version, or none.",
			function: "mvcc.Map.ApplyTxn",
			bug:      "08x15",
		},
		{
			scenario: "on-call", without: place{"write-skew", "08"},
			before:   "Under snapshot isolation both went home: write skew.",
			now:      "A serializable commit checks everything that was read.",
			function: "mvcc.Map.Conflict",
			bug:      "08w2",
		},
		{
			scenario: "two-leaders", without: place{"one-leader", "08"},
			before:   "In one group of six, every disk took every write, and fell behind.",
			now:      "Each key belongs to one shard, so the groups divide the writes.",
			function: "partition.Groups.of",
			bug:      "08x45",
		},
		{
			scenario: "two-banks",
			now:      "Two-phase commit: the other groups prepare, and then one decides.",
			function: "coordinator.Commit",
			bug:      "08p",
		},
		{
			scenario: "coordinator-dies", without: place{"blocking-commit", "08"},
			before:   "In plain two-phase commit, a dead client's keys stayed locked.",
			now:      "Whoever needs one of the keys asks the primary for the outcome.",
			function: "coordinator.Settle",
			bug:      "08x40",
		},
	},
}

// plannedFailures says in a few words what goes wrong in each scenario that a step must fail.
var plannedFailures = map[string]string{
	"contention":          "two goroutines lose updates, or crash",
	"many-processes":      "processes do not see each other's writes",
	"client-paused":       "a paused client holds up all writers",
	"lost-reply-and-kill": "a restart forgets writes and sessions",
	"kill-restart":        "kill -9 loses every write",
	"power-loss":          "a power failure loses acknowledged writes",
	"disk-gone":           "the only copy is gone with its disk",
	"wrong-promotion":     "promoting the wrong node loses writes",
	"months-of-writes":    "the log grows for ever",
	"many-keys":           "listing one page looks at every key",
	"follower-reads":      "a follower answers with old values",
	"late-joiner":         "a new node is sent the whole log",
	"leader-dies":         "nobody writes until a person steps in",
	"leader-paused":       "a replaced leader answers with old values",
	"split":               "a cut-off leader answers with old values",
	"multi-key":           "others see half of a transfer",
	"any-successor":       "a control plane that promotes any node loses writes",
	"fenced-leader":       "without ReadIndex, a fenced leader serves old values",
	"plane-dies":          "a dead control plane promotes nobody",
}
