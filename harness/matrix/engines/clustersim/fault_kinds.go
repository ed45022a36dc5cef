package clustersim

// Kind is what goes wrong, or what an operator does.
type Kind string

// The kinds of fault. Unless a comment says otherwise, Node is the victim and For is how long the
// fault lasts; 0 means until everything is healed. If the fault ends a process, For is the time
// until the restart.
const (
	Kill     Kind = "kill"      // the process ends, but the machine keeps running
	Power    Kind = "power"     // the power fails; unsynced data may be kept or lost
	PowerAll Kind = "power-all" // the power fails at all nodes at once; they come back one by one, within For
	DiskGone Kind = "disk-gone" // the disk breaks; an empty disk replaces it after For, or never if For is 0
	Stranger Kind = "stranger"  // the process is restarted with a disk from another cluster
	Pause    Kind = "pause"     // the process does nothing
	Rot      Kind = "rot"       // the process ends, and a bit flips in data that was safe on its disk
	RotEnd   Kind = "rot-end"   // likewise, in the last frame of its journal, which then looks torn
	Tear     Kind = "tear"      // the process ends in a write, of which Size zeros are left at the end of its journal

	Forced     Kind = "forced"      // the process is restarted with a copy of its disk, on which a new cluster was forced
	FirstWrite Kind = "first-write" // once a write is acknowledged, Size disks are gone for good, the leader's first
	NewFlags   Kind = "new-flags"   // like Kill, but from then on the node has the default election timeout and no lease
	setBack    Kind = "set-back"    // like Kill, but the next process finds the clock set back by Size milliseconds

	SlowDisk   Kind = "slow-disk"   // a sync takes Size times as long; writing or reading a snapshot, up to Size times
	DiskError  Kind = "disk-error"  // Size operations fail, beginning with the Op-th
	DiskFull   Kind = "disk-full"   // likewise, if they need space; if For is set, all such operations fail for that long
	ShortWrite Kind = "short-write" // likewise, if they write; part of the data is written
	FailedSync Kind = "failed-sync" // likewise, if they sync; the unsynced data is given up

	Cut      Kind = "cut"       // nothing gets from Node to To
	Split    Kind = "split"     // Node and Size-1 others are cut off from the rest, in both directions
	Bridge   Kind = "bridge"    // two halves cannot reach each other, but Node can reach both
	Deaf     Kind = "deaf"      // nothing gets to Node
	Mute     Kind = "mute"      // nothing gets from Node
	Flap     Kind = "flap"      // the link from Node to To comes and goes
	SlowLink Kind = "slow-link" // messages from Node to To (without To: to and from all others) take Size times as long
	Loss     Kind = "loss"      // Size messages in a thousand are lost
	Batches  Kind = "batches"   // Size turns in a thousand lose everything they send to a node
	Twice    Kind = "twice"     // Size messages in a thousand arrive twice
	Late     Kind = "late"      // Size messages in a thousand are overtaken by later ones

	Drop   Kind = "drop"   // the message whose sending is the trigger is lost
	Hold   Kind = "hold"   // the triggering message arrives only after For
	Repeat Kind = "repeat" // the triggering message arrives as usual, and again after For

	LoseRequest Kind = "lose-request" // Size client requests in a thousand are lost
	LoseReply   Kind = "lose-reply"   // Size replies in a thousand are lost
	LateClients Kind = "late-clients" // Size requests and replies in a thousand arrive late

	Drift  Kind = "drift"  // Node's clock runs Size millionths fast, or slow if Size is negative
	Freeze Kind = "freeze" // Node's clock stops

	Promote  Kind = "promote"   // the operator makes Node the leader without checking anything
	Appoint  Kind = "appoint"   // the operator promotes the best node that Node cannot reach and leaves Node alone
	Takeover Kind = "takeover"  // the operator replaces the leader by the book
	Join     Kind = "join"      // a new node starts; a learner is introduced to the leader, and will count if Size is not 0
	Leave    Kind = "leave"     // a member is removed, and ended after For; if Size is not 0, nobody checks that it can be spared
	Move     Kind = "move"      // the process is restarted at another address
	HandOver Kind = "hand-over" // Node is asked to let another node lead
	Campaign Kind = "campaign"  // Node is asked to become the leader, with the consent of the others
	Meddle   Kind = "meddle"    // Node is asked for changes of the members that it must refuse, or that change nothing
	Retire   Kind = "retire"    // Node is stopped in good order: if it leads, it hands over first

	fenceNode      Kind = "fence"             // Node enters a term without a leader
	promoteLongest Kind = "promote-longest"   // each request takes For, and none reaches Node; with a Size, a refusal is overruled
	wipe           Kind = "wipe"              // like DiskGone, but nobody checks that the disk can be spared
	addMember      Kind = "add-member"        // Node is started, and To is asked to make it a learner or, if Size is not 0, a voter
	removeMember   Kind = "remove-member"     // To is asked to remove Node; if For is set, Node is ended then, unless it is a member
	forceNew       Kind = "force-new-cluster" // the shell's "force-new-cluster", on the most up-to-date node

	backUp        Kind = "back-up"        // the directory of Node is copied; without Node, those of all nodes. With For, the node is stopped for that long
	startEmpty    Kind = "start-empty"    // Node is restarted on an empty directory, and its original is kept
	startOriginal Kind = "start-original" // likewise, on an earlier original: its own, or that of To. For Size, see startCopy
	startCopy     Kind = "start-copy"     // likewise, on a copy; with Size 1 it is restored first, and with 2, with the cluster's last token
	restoreAll    Kind = "restore"        // all nodes are restored, and start within For; the last Size nodes have no backup
)

var kinds = []Kind{
	Kill, Power, PowerAll, DiskGone, Stranger, Pause, Rot, RotEnd, Tear, Forced, FirstWrite, NewFlags, setBack, SlowDisk, DiskError, DiskFull, ShortWrite, FailedSync,
	Cut, Split, Bridge, Deaf, Mute, Flap, SlowLink, Loss, Batches, Twice, Late, LoseRequest, LoseReply, LateClients,
	Drift, Freeze, Promote, Appoint, Takeover, Join, Leave, Move, HandOver, Campaign, Meddle, Retire, Drop, Hold, Repeat,
	fenceNode, promoteLongest, wipe, addMember, removeMember, forceNew,
	backUp, startEmpty, startOriginal, startCopy, restoreAll,
}

// onDirectories are the kinds that make a plan one with backups: see host_origin.go.
var onDirectories = []Kind{backUp, startEmpty, startOriginal, startCopy, restoreAll}

// onMessage are the kinds that act on a single message, and so need a trigger.
var onMessage = []Kind{Drop, Hold, Repeat}

// throughDisk are the kinds that can strike in the middle of a node's work: see Fault.Op.
var throughDisk = []Kind{Kill, Power, DiskGone, DiskError, ShortWrite, FailedSync}

// forGood is the duration of a fault that is not healed with the rest: some people have to live
// with a thin line.
const forGood = Span(-1)

// operated are the kinds that an operator carries out where the nodes do not elect.
var operated = []Kind{Promote, Appoint, Takeover}

// A fault names its victim either directly, like n2, or by its role at that moment.
const (
	leader     = "leader"   // the leader of the latest epoch
	follower   = "follower" // any other running node
	controller = "plane"    // the control plane
	laggard    = "laggard"  // the follower whose log is least up to date (earliest last epoch, then shortest)
)
