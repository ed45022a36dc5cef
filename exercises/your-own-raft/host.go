package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"strconv"
	"strings"
	"sync"
)

// Raft is what the store needs from your Raft. Many goroutines call it at once, and none of them
// holds a lock that the methods of Host need.
type Raft interface {
	// Propose appends a command to the log if this node leads, and reports whether it did.
	// It need not wait until the command is committed.
	Propose(command string) bool
	// Leads reports whether this node believes that it is the leader.
	Leads() bool
	// Compact offers a snapshot in place of the entries up to and including index. Ignore it if you
	// already have a later one, or if your Raft has no snapshots.
	Compact(index int, snapshot []byte)
}

// Host is what your Raft gets from the store: a network, a disk and a state machine. Its methods are
// safe for concurrent use and never call your Raft, so you may hold your own lock.
type Host struct {
	ID   int // this node's number, from 0 to Size-1
	Size int // how many nodes the cluster has

	addrs   []string // indexed by ID
	saving  sync.Mutex
	machine *machine
}

func newHost() *Host {
	h := &Host{ID: myID - 1, Size: len(peerAddrs) + 1, machine: newMachine()}
	h.addrs = make([]string, h.Size)
	for peer := range strings.SplitSeq(fmt.Sprintf("%d=127.0.0.1:%s,%s", myID, env("PORT"), os.Getenv("PEERS")), ",") {
		if name, addr, ok := strings.Cut(peer, "="); ok {
			id, _ := strconv.Atoi(name)
			if id < 1 || id > h.Size || h.addrs[id-1] != "" {
				must(fmt.Errorf("want ID and PEERS to name each node from 1 to %d once, but they name %s", h.Size, name))
			}
			h.addrs[id-1] = addr
		}
	}
	return h
}

// Call sends args to the handler that node to has for name, and fills in reply. It reports whether
// a reply came within a second. Both travel as JSON, so only exported fields arrive.
func (h *Host) Call(to int, name string, args, reply any) bool {
	return rpc(h.addrs[to], name, args, reply)
}

// Handle lets other nodes call f by name. Each call has a goroutine of its own.
func Handle[Args, Reply any](name string, f func(*Args, *Reply)) {
	handle(name, func(args Args) (reply Reply) {
		crashOnPanic(func() { f(&args, &reply) })
		return reply
	})
}

// HandleMethods lets other nodes call each exported method of node that has the form
// func(*Args, *Reply) or func(Args, *Reply), by its name.
func HandleMethods(node any) {
	value := reflect.ValueOf(node)
	for i := range value.NumMethod() {
		method := value.Method(i)
		if t := method.Type(); t.NumIn() == 2 && t.In(1).Kind() == reflect.Pointer && t.NumOut() == 0 {
			http.HandleFunc("POST /rpc/"+value.Type().Method(i).Name, handlerOf(method))
		}
	}
}

func handlerOf(method reflect.Value) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		args, reply := reflect.New(method.Type().In(0)), reflect.New(method.Type().In(1).Elem())
		if json.NewDecoder(r.Body).Decode(args.Interface()) == nil {
			emptySlicesToNil(reflect.Indirect(args.Elem()))
			crashOnPanic(func() { method.Call([]reflect.Value{args.Elem(), reply}) })
			w.Write(toJSON(reply.Interface()))
		}
	}
}

// emptySlicesToNil does to a message what gob does. A Raft may test Entries == nil for a heartbeat.
func emptySlicesToNil(message reflect.Value) {
	if message.Kind() != reflect.Struct {
		return
	}
	for i := range message.NumField() {
		if field := message.Field(i); field.CanSet() && field.Kind() == reflect.Slice && field.Len() == 0 {
			field.SetZero()
		}
	}
}

// crashOnPanic calls f where net/http cannot recover from a panic. Otherwise the node would live
// on with its lock held, and merely seem slow.
func crashOnPanic(f func()) {
	var call sync.WaitGroup
	call.Go(f)
	call.Wait()
}

// Apply applies a committed command to the store. Call it for every entry, in order. The first may
// have index 0 or 1. For an entry that your Raft has made itself, such as a no-op, pass "".
func (h *Host) Apply(index int, command string) { h.machine.apply(index, command) }

// Restore resets the store to a snapshot that ends at index, unless the store is further already.
// Call it for a snapshot from the leader.
func (h *Host) Restore(index int, snapshot []byte) { h.machine.restore(index, snapshot) }

// Resume is Restore without an index: each of the store's snapshots knows where it ends. Call it
// at the start, with the snapshot that Load has returned. It ignores an empty one.
func (h *Host) Resume(snapshot []byte) {
	if len(snapshot) > 0 {
		h.machine.restore(readSnapshot(snapshot).Index, snapshot)
	}
}

// Snapshot returns a snapshot of the store, and the index of the last entry that it covers, or -1 if
// none has been applied. It is for a Raft that decides by itself when to cut its log.
func (h *Host) Snapshot() (index int, snapshot []byte) { return h.machine.snapshot() }

// saved is what the file holds.
type saved struct{ State, Snapshot []byte }

const stateFile = "raft-state"

// Save replaces your Raft's state and its snapshot. Pass the current snapshot every time: nil removes it.
// When Save returns, both are on the disk. A power failure leaves the old pair or the new pair, never a mixture.
func (h *Host) Save(state, snapshot []byte) {
	h.saving.Lock()
	defer h.saving.Unlock()
	must(os.WriteFile(stateFile+".new", toJSON(saved{state, snapshot}), 0o644))
	fsync(stateFile + ".new")
	must(os.Rename(stateFile+".new", stateFile))
	fsync(".") // a file's name is in its directory
}

// Load returns what was last saved, or nil and nil at the first start.
func (h *Host) Load() (state, snapshot []byte) {
	h.saving.Lock()
	defer h.saving.Unlock()
	data, err := os.ReadFile(stateFile)
	if os.IsNotExist(err) {
		return nil, nil
	}
	must(err)
	fsync(".") // the last run may have died between the rename and its fsync
	var s saved
	must(json.Unmarshal(data, &s))
	return s.State, s.Snapshot
}

func fsync(name string) {
	file, err := os.Open(name)
	must(err)
	defer file.Close()
	must(file.Sync())
}
