package guarantee

import "path"

// checkerOfPackage names the guarantee that a package of a step is there for.
var checkerOfPackage = map[string]string{
	"kv": "model", "tree": "model", "shell": "shell", "command": "flags", "program": "flags",
	"locked": "goroutines", "mapped": "handles", "codec": "codec",
	"server": "http", "api": "http", "wire": "http", "client": "outcomes", "route": "outcomes", "session": "sessions",
	"journal": "journal", "disk": "journal", "durable": "durability", "machine": "replicas", "queue": "queue",
	"node": "persistence", "replication": "durability", "transport": "convergence",
	"catchup": "a snapshot has what the log lacks", "snapshot": "a snapshot is of one position",
	"election": "one leader per term", "controlplane": "leaders have everything", "members": "one change at a time",
	"reads": "reads are up to date", "lease": "reads are up to date",
	"mvcc": "isolation", "txn": "isolation", "twophase": "bank", "coordinator": "bank", "partition": "shares", "rebalance": "shares",
}

// OfPackage returns the guarantee that is at stake if a test in the folder dir fails. Some packages serve none in particular.
func OfPackage(dir string) (g Guarantee, ok bool) {
	name := path.Base(dir)
	g = find(checkerOfPackage[name])
	if name == "twophase" || name == "coordinator" {
		g.sections = []string{twoPhaseCommit}
	}
	return g, g.Harm != ""
}

// OfRace returns the guarantee that a data race breaks.
func OfRace() Guarantee { return find("goroutines") }
