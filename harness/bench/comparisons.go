package bench

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"zeyrho/steps/05-replication/replication"
)

// crowd is the number of clients that counts as many.
const crowd = 64

// The packages whose Go benchmarks are compared.
var (
	maps01    = suite{"steps/01-map/kv", []string{"-keys", "-value"}}
	stores02  = suite{"steps/02-concurrency", []string{"-keys", "-value"}}
	journal04 = suite{"steps/04-journal/store", []string{"-keys", "-value"}}
	tree06    = suite{"steps/06-catchup/tree", []string{"-value"}}
	worlds    = suite{"harness/matrix/engines/clustersim", nil}
)

func comparisons() []comparison {
	return slices.Concat(ofMaps(), ofServers(), ofDisks(), ofSimulations(), ofClusters(), ofEtcd(), ofSnapshots())
}

func ofMaps() []comparison {
	list := []comparison{{
		name: "kv-get", what: "a Get, which copies the value", unit: operations, aim: Aim{AtMost: 2, Allocs: 1},
		ours: maps01.side("kv.Map", "Get/ours"), bare: maps01.side("a Go map", "Get/bare"),
	}, {
		name: "kv-put", what: "a put, which copies the value", unit: operations, aim: Aim{AtMost: 2},
		ours: maps01.side("kv.Map", "Put/ours"), bare: maps01.side("a Go map", "Put/bare"),
	}, {
		name: "mapped-get", what: "a Get, while nothing is written", unit: operations, aim: Aim{AtMost: 2},
		ours: stores02.side("mapped.Store", "MappedGet/ours"), bare: stores02.side("locked.Map", "MappedGet/bare"),
	}}
	all := runtime.NumCPU()
	for _, cpus := range slices.Compact([]int{1, min(2, all), all}) {
		for _, w := range []struct{ name, writes string }{{"reads", "5 %"}, {"writes", "90 %"}} {
			list = append(list, comparison{
				name: fmt.Sprintf("sharded-%s-%d", w.name, cpus), cpus: cpus, unit: operations,
				what: fmt.Sprintf("8 goroutines, %s writes, GOMAXPROCS %d", w.writes, cpus),
				ours: stores02.side("locked.Striped (16)", "Striped/"+w.name+"/ours"),
				bare: stores02.side("locked.Map", "Striped/"+w.name+"/bare"),
			})
		}
	}
	return list
}

const answers = "; requests a second, p50 / p99 latency"

func ofServers() []comparison {
	return []comparison{{
		name: "http-get", what: "GET" + answers, unit: requests,
		ours: step03(filled(wired(get))).with(0), bare: bareServer(filled(wired(get))).with(0),
	}, {
		name: "http-put", what: "PUT without a session" + answers, unit: requests,
		ours: step03(wired(put)).with(0), bare: bareServer(wired(put)).with(0),
	}, {
		name: "http-put-once", what: "PUT, ours with an Idempotency-Key (what a safe retry costs)" + answers, unit: requests,
		ours: step03(wired(putOnce)).with(0), bare: bareServer(wired(put)).with(0),
	}}
}

func ofDisks() []comparison {
	const (
		crowded = "PUT by 64 clients" + answers
		opening = "opening a journal of small records, on one CPU; the bare side reads a file of the same records, each with a checksum, into a Go map"
	)
	return []comparison{{
		name: "durable-put", what: crowded + "; the bare server uses no disk", unit: requests, aim: Aim{WritesPerSync: 16},
		ours: step04(syncing).with(crowd), bare: bareServer(wired(put)).with(crowd),
	}, {
		name: "durable-put-100ms", what: crowded + ", ours with a sync every 100 ms (what waiting for the disk costs)", unit: requests,
		ours: step04(syncing, "-sync", "100ms").with(crowd), bare: bareServer(wired(put)).with(crowd),
	}, {
		name: "durable-put-redis", what: crowded + ", theirs a SET in a protocol that is less work to read and write than HTTP", unit: requests,
		ours: step04(syncing).with(crowd), bare: redis,
	}, {
		name: "durable-put-one", what: "one client, who appends to a file and syncs that before a bare PUT; p50 / p99 latency", unit: waits, aim: Aim{AtMost: 1.6},
		ours: step04(syncing).with(1), bare: bareServer(appended).with(1),
	}, {
		name: "recover", what: opening, unit: records, cpus: 1, aim: Aim{RecordsPerSecond: 1e6},
		ours: journal04.side("step 04, frames of 16", "Recover/frames-of-16"), bare: journal04.side("a plain file", "Recover/bare"),
	}, {
		name: "recover-alone", what: opening + "; ours were written by one client, each in a frame of its own", unit: records, cpus: 1, aim: Aim{RecordsPerSecond: 1e6},
		ours: journal04.side("step 04, frames of 1", "Recover/frames-of-1"), bare: journal04.side("a plain file", "Recover/bare"),
	}, {
		name: "recover-memory", what: "peak memory of the server, on one CPU, when it has opened its journal; both hold the same keys", unit: peak, cpus: 1, aim: Aim{AtMost: 1.25},
		ours: opened(1000), bare: opened(100),
	}}
}

// ofSimulations lists the comparisons of the simulated world. Nothing bare does the same job. So we
// compare a world in which nothing goes wrong, and which therefore gets the most done, with a world
// in which everything does.
func ofSimulations() (list []comparison) {
	for _, column := range []string{"05", "06"} {
		list = append(list, comparison{
			name: "sim-" + column, unit: seconds, cpus: 1,
			what: "five nodes of step " + column + " on simulated disks, 25 clients that want to do 500 operations a second, history, invariants and checkers; simulated seconds in a second of one CPU",
			ours: worlds.side("baseline", "World/"+column+"/baseline"), bare: worlds.side("everything", "World/"+column+"/everything"),
		})
	}
	return list
}

// modes are the meanings that an acknowledgement can have in step 05, with three disks.
var modes = []string{"async", "majority", "all"}

func three(mode string, users users) server {
	return server{"step 05, three nodes, -acks " + mode, cluster("05-replication", "-acks", mode), users}
}

// elected returns three nodes of a step that elect their leader. The election timeout is long
// because a busy machine may silence the leader for a while, and we want it to stay.
func elected(step string, users users) server {
	return server{"step " + step[:2] + ", three nodes", cluster(step, "-election-timeout", "5s"), users}
}

func ofClusters() (list []comparison) {
	for _, clients := range []int{1, crowd} {
		for _, mode := range modes {
			list = append(list, comparison{
				name: fmt.Sprintf("replicated-put-%s-%d", mode, clients), unit: shared,
				what: fmt.Sprintf("PUT in sessions, with step 05's client; clients: %d%s", clients, answers),
				ours: three(mode, writers).with(clients), bare: step04(writers).with(clients),
			})
		}
	}
	leader := readers(replication.Leader)
	return append(list, comparison{
		name: "replicated-get-leader", what: "GET by 64 clients of step 05, ours from the leader" + answers, unit: shared,
		ours: three("majority", leader).with(crowd), bare: step04(leader).with(crowd),
	}, comparison{
		name: "replicated-get-follower", what: "GET by 64 clients of step 05, ours from a follower, with read=session, and theirs from a leader" + answers, unit: shared,
		ours: three("majority", follower).with(crowd), bare: three("majority", leader).with(crowd),
	}, comparison{
		name: "mvcc-put-64", what: "PUT, on the disks of a majority before it is acknowledged, by 64 clients of the leader" + answers, unit: shared, aim: Aim{AtLeast: 0.95},
		ours: elected("08-transactions", wired(put)).with(crowd), bare: elected("07-failover", wired(put)).with(crowd),
	}, acrossGroups())
}

// ofEtcd lists the comparisons with etcd. Where clients are many, ours are measured twice: sharing
// their messages, as etcd's clients share connections, and with the ordinary client.
func ofEtcd() (list []comparison) {
	for _, c := range []struct {
		name, what, step string
		aim              float64 // the target when many clients share their messages
	}{
		{"put", "PUT, on the disks of a majority before it is acknowledged", "07-failover", 2.5},
		{"get", "linearizable GET", "07-failover", 2.5},
		{"txn", "a transaction that writes two keys, if both are as the client left them", "08-transactions", 2.2},
	} {
		add := func(clients int, suffix, how string, users users, aim float64) {
			list = append(list, comparison{
				name: fmt.Sprintf("etcd-%s-%d%s", c.name, clients, suffix), unit: clusters, aim: Aim{AtLeast: aim},
				what: fmt.Sprintf("%s, sent to the leader; clients: %d, ours %s%s", c.what, clients, how, answers),
				cpus: max(1, runtime.NumCPU()/4), // shared among three nodes and their clients
				ours: elected(c.step, users).with(clients), bare: etcd(c.name, clients),
			})
		}
		add(1, "", "without a session", sharing(c.name), 0)
		for _, clients := range []int{crowd, 256} {
			add(clients, "", "sharing their messages, without sessions", sharing(c.name), c.aim)
			add(clients, "-ordinary", "with a connection and a session each", ordinary(c.name, false), 0)
		}
		if c.name == "put" {
			add(crowd, "-sessions", "sharing their messages, with a session each", ordinary(c.name, true), 0)
		}
	}
	return list
}

// ofSnapshots lists the comparisons that show how long step 06's snapshots hold up writes, and what
// they save: step 05 keeps every write in its log for ever.
func ofSnapshots() (list []comparison) {
	const frozen = "the map as it is at one moment, to be written down while it changes"
	const copied = "a Go map that is copied, without its values"
	for _, n := range []int{1000, 10_000, 100_000, 1_000_000} {
		list = append(list, comparison{
			name: "freeze-" + short(n), what: fmt.Sprintf("%s; keys: %d", frozen, n), unit: pauses,
			ours: tree06.side("a tree that is frozen, with 0 sessions", fmt.Sprintf("FreezeOrCopy/%d/ours", n)),
			bare: tree06.side(copied, fmt.Sprintf("FreezeOrCopy/%d/bare", n)),
		})
	}
	alone := func(every string) source {
		args := slices.Concat(serving, []string{"-new", "-snapshot-every", every})
		return server{"step 06, -snapshot-every " + every, program("steps/06-catchup", args...), wired(put)}.with(crowd)
	}
	list = append(list, comparison{
		name: "freeze-sessions", what: frozen + ", and who asked for what last; keys: 100000", unit: pauses,
		ours: tree06.side("a tree that is frozen, with 10000 sessions", "FreezeOrCopy/sessions/ours"), bare: tree06.side(copied, "FreezeOrCopy/sessions/bare"),
	}, comparison{
		name: "freeze-put", what: "a put to one of 100,000 keys, each after a freeze (the worst case), against puts without a freeze", unit: pauses,
		ours: tree06.side("a put after a freeze", "FirstPut/ours"), bare: tree06.side("a put", "FirstPut/bare"),
	}, comparison{
		name: "snapshot-put", what: "PUT by 64 clients to a single node, ours with one snapshot after the other, and theirs with none" + answers, unit: shared,
		ours: alone("1"), bare: alone("1000000000000"),
	})
	for _, m := range []struct {
		name, what string
		unit       unit
		measure    measure
	}{
		{"restart", "from the start of a process until it has applied everything on its disk, and the bytes on its disk", restarts, (*grower).restarted},
		{"join", "from the start of a process on an empty disk until it holds what its leader does, and the bytes that it was sent", joins, (*grower).joined},
	} {
		for _, n := range []int{10_000, 100_000, 1_000_000} {
			list = append(list, comparison{
				name: m.name + "-" + short(n), what: fmt.Sprintf("%s; after %d writes to 1000 keys", m.what, n), unit: m.unit,
				ours: grown(step06, n, m.measure), bare: grown(step05, n, m.measure),
			})
		}
	}
	return list
}

// short abbreviates a round number, as in 10k.
func short(n int) string {
	return strings.Replace(fmt.Sprintf("%dk", n/1000), "000k", "m", 1)
}
