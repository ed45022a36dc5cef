package limits

import (
	"reflect"
	_ "unsafe" // for go:linkname
)

// limit is a variable of a step that a run may make smaller. It must not be part of a format, and
// clients must not need to know it.
type limit struct {
	name     string // as in plans and histories
	variable any    // an *int or an *int64
	most     int    // the greatest value that a short run still reaches
}

func (l limit) get() int      { return int(reflect.ValueOf(l.variable).Elem().Int()) }
func (l limit) set(value int) { reflect.ValueOf(l.variable).Elem().SetInt(int64(value)) }

var all = []limit{
	{"server.small", &small, 16},
	{"durable.batchBytes", &batchBytes, 256},
	{"journal.searchBytes", &searchBytes, 256},
	{"journal.spacing", &spacing, 1024},
	{"guard.compareBytes", &compareBytes, 512},
	{"node.applyBytes", &applyBytes, 1024},
	{"node.frameBytes", &frameBytes, 512},
	{"node.maxRecent", &maxRecent, 8192},
	{"node.turnBytes", &turnBytes, 512},
	{"replication.fewWriters", &fewWriters, 2},
	{"replication.maxBacklog", &maxBacklog, 1024},
	{"transport.maxBatch", &maxBatch, 1024},
	{"catchup.pieceBytes", &pieceBytes, 512},
	{"snapshot.blockBytes", &blockBytes, 256},
	{"snapshot.syncBytes", &syncBytes, 512},
	{"members.scanBytes", &scanBytes, 512},
	{"mvcc.maxWritten", &maxWritten, 1 << 20},
	{"partition.maxWaiters", &maxWaiters, 4},
	{"rebalance.MaxBytes", &maxBytes, 64},
	{"rebalance.MaxKeys", &maxKeys, 4},
	{"twophase.Most", &most, 4},
	{"twophase.maxPast", &maxPast, 16},
}

// The linker makes each of these the same variable as the step's, which must have the same type. If the program
// has no such variable, because it lacks that package or a reader has renamed it, the one here stays 0.

//go:linkname small zeyrho/steps/03-server/server.small
var small int

//go:linkname batchBytes zeyrho/steps/04-journal/durable.batchBytes
var batchBytes int

//go:linkname searchBytes zeyrho/steps/04-journal/journal.searchBytes
var searchBytes int64

//go:linkname spacing zeyrho/steps/04-journal/journal.spacing
var spacing int64

//go:linkname compareBytes zeyrho/steps/05-replication/guard.compareBytes
var compareBytes int

//go:linkname applyBytes zeyrho/steps/05-replication/node.applyBytes
var applyBytes int

//go:linkname frameBytes zeyrho/steps/05-replication/node.frameBytes
var frameBytes int

//go:linkname maxRecent zeyrho/steps/05-replication/node.maxRecent
var maxRecent int

//go:linkname turnBytes zeyrho/steps/05-replication/node.turnBytes
var turnBytes int

//go:linkname fewWriters zeyrho/steps/05-replication/replication.fewWriters
var fewWriters int

//go:linkname maxBacklog zeyrho/steps/05-replication/replication.maxBacklog
var maxBacklog int

//go:linkname maxBatch zeyrho/steps/05-replication/transport.maxBatch
var maxBatch int

//go:linkname pieceBytes zeyrho/steps/06-catchup/catchup.pieceBytes
var pieceBytes int64

//go:linkname blockBytes zeyrho/steps/06-catchup/snapshot.blockBytes
var blockBytes int

//go:linkname syncBytes zeyrho/steps/06-catchup/snapshot.syncBytes
var syncBytes int

//go:linkname scanBytes zeyrho/steps/07-failover/members.scanBytes
var scanBytes int

//go:linkname maxWritten zeyrho/steps/08-transactions/mvcc.maxWritten
var maxWritten int

//go:linkname maxWaiters zeyrho/steps/08-transactions/shards/partition.maxWaiters
var maxWaiters int

//go:linkname maxBytes zeyrho/steps/08-transactions/shards/rebalance.MaxBytes
var maxBytes int

//go:linkname maxKeys zeyrho/steps/08-transactions/shards/rebalance.MaxKeys
var maxKeys int

//go:linkname most zeyrho/steps/08-transactions/twophase.Most
var most int

//go:linkname maxPast zeyrho/steps/08-transactions/twophase.maxPast
var maxPast int
