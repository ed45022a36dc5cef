// Unit tests of our answer to the challenge coordinator, which TestOurAnswersPassTheirUnitTests runs.

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// servedGroup is a group's state machine behind an address in ROUTES.
type servedGroup struct {
	mu     sync.Mutex
	store  *Store
	cutOff atomic.Bool
	late   chan Command // what was sent to it while it was cut off
}

func serveGroup(t *testing.T, name string, store *Store) *servedGroup {
	store.Owner = "group " + name
	g := &servedGroup{store: store, late: make(chan Command, 100)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		cmd := Command{Op: strings.ToLower(path.Base(r.URL.Path)), Value: body}
		if g.cutOff.Load() {
			g.late <- cmd
			return
		}
		w.Write(toJSON(g.apply(cmd)))
	}))
	t.Cleanup(server.Close)
	t.Setenv("ROUTES", os.Getenv("ROUTES")+","+name+"="+server.Listener.Addr().String())
	return g
}

func (g *servedGroup) apply(cmd Command) Result {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.store.Apply(cmd)
}

func (g *servedGroup) get(key string) Result { return g.apply(Command{Op: "get", Key: key}) }

// startCoordinator returns a shard map that knows the session s.
func startCoordinator(t *testing.T) (n *Node, a, b *servedGroup) {
	a, b = serveGroup(t, "a", NewStore()), serveGroup(t, "b", NewStore())
	n = leaderOf(t, "")
	n.Execute(Command{Op: "open", Session: "s"})
	return n, a, b
}

// putSeq sends a transaction that puts its own number into a key, and returns the status.
func putSeq(n *Node, session string, seq int, key string) int {
	txn := Txn{Put: map[string]string{key: fmt.Sprint(seq)}}
	return n.ExecuteOrCoordinate(Command{Op: "txn", Txn: txn, Session: session, Seq: seq}).Status
}

func wantEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func TestCoordinatorSettlesASessionsOldTransactionFirst(t *testing.T) {
	n, a, _ := startCoordinator(t)
	n.Move(toJSON(MoveArgs{"z", "b"}))
	a.cutOff.Store(true)
	wantEqual(t, "s/1", putSeq(n, "s", 1, "ann"), Unknown)
	wantEqual(t, "s/2, while s/1 is in doubt", putSeq(n, "s", 2, "zoe"), TryAgain)
	a.cutOff.Store(false)
	wantEqual(t, "s/3", putSeq(n, "s", 3, "ann"), OK)
	a.apply(<-a.late)
	wantEqual(t, "ann after the late commit of s/1", string(a.get("ann").Value), "3")

	a.cutOff.Store(true)
	wantEqual(t, "s/4, which needs only b", putSeq(n, "s", 4, "zoe"), OK)
	overtaken := Command{Txn: Txn{Delete: []string{"zoe"}}, Session: "s", Seq: 2}
	wantEqual(t, "a copy of s/2 that was admitted long ago", n.coordinate(overtaken), Superseded)
}

func TestCoordinatorSettlesBeforeAnEmptyTransactionToo(t *testing.T) {
	n, _, b := startCoordinator(t)
	n.Move(toJSON(MoveArgs{"z", "b"}))
	empty := Command{Op: "txn", Session: "s", Seq: 2}
	b.cutOff.Store(true)
	wantEqual(t, "s/1", putSeq(n, "s", 1, "zoe"), Unknown)
	wantEqual(t, "s/2, while s/1 is in doubt", n.ExecuteOrCoordinate(empty).Status, TryAgain)
	b.cutOff.Store(false)
	wantEqual(t, "s/2", n.ExecuteOrCoordinate(empty).Status, OK)
	b.apply(<-b.late)
	wantEqual(t, "zoe after the late commit of s/1", b.get("zoe").Status, NotFound)
	wantEqual(t, "an empty transaction without a session", n.ExecuteOrCoordinate(Command{Op: "txn"}).Status, OK)
}

func TestCoordinatorKeepsClientsFromItsAttempts(t *testing.T) {
	n, _, _ := startCoordinator(t)
	wantEqual(t, "a transaction on a group's key of one character", putSeq(n, "s", 1, "t"), OK)
	attempt := n.Execute(Command{Op: "list"}).Items[0].Key
	wantEqual(t, "a delete of "+attempt, n.ExecuteOrCoordinate(Command{Op: "delete", Key: attempt}).Status, BadRequest)
}

func TestCoordinatorUsesTheSourceOfARefusedMove(t *testing.T) {
	n, a, b := startCoordinator(t)
	a.apply(Command{Op: "put", Key: "zip", Value: make([]byte, maxParcel)})
	n.Move(toJSON(MoveArgs{"z", "b"}))
	putSeq(n, "s", 1, "zoe")
	wantEqual(t, "zoe at the source", string(a.get("zoe").Value), "1")

	a.apply(Command{Op: "delete", Key: "zip"})
	putSeq(n, "s", 2, "zoe")
	wantEqual(t, "zoe at the destination, once the shard is small", string(b.get("zoe").Value), "2")
}

func TestCoordinatorsLocksAreRecoveredSideBySide(t *testing.T) {
	const locks = 5
	var asked atomic.Int32
	allAsked := make(chan struct{})
	routeTo(t, "b", func(AddressedStep) int { // a primary that answers none before it has been asked about all
		if asked.Add(1) == locks {
			close(allAsked)
		}
		<-allAsked
		return OK
	})
	t.Setenv("PRIMARIES", os.Getenv("ROUTES"))
	a := leaderOf(t, "a")
	for i := range locks {
		a.Part(fmt.Appendf(nil, `{"Do":"prepare","ID":"T%d","Primary":"b","Txn":{"delete":["k%[1]d"]}}`, i))
	}
	wantEqual(t, "in doubt before", len(a.inDoubt()), locks)
	a.recoverTransactions()
	wantEqual(t, "in doubt after one round", len(a.inDoubt()), 0)
}

func TestCoordinatorsLocksCostOtherKeysNothing(t *testing.T) {
	s := NewStore()
	read := func() { s.Apply(Command{Op: "get", Key: "ann"}) }
	free := testing.AllocsPerRun(10, read)
	prepare := PartArgs{Do: "prepare", ID: "T", Txn: json.RawMessage(`{"put":{"x":"1","y":"1","z":"1"}}`)}
	wantEqual(t, "the prepare", s.part(toJSON(prepare)).Status, OK)
	wantEqual(t, "allocations of a read, which must not collect the locked keys", testing.AllocsPerRun(10, read), free)
}

func TestCoordinatorRefusesTheEmptySession(t *testing.T) {
	n, a, _ := startCoordinator(t)
	n.Execute(Command{Op: "open"})
	wantEqual(t, "a transaction as /1", putSeq(n, "", 1, "ann"), NoSession)
	wantEqual(t, "ann", a.get("ann").Status, NotFound)
}

func TestCoordinatorsPartsStayOutOfALogThatTheyWouldHarm(t *testing.T) {
	commit := func(key, value string) json.RawMessage {
		return fmt.Appendf(nil, `{"Do":"commit","ID":"T","Txn":{"put":{%q:%q}}}`, key, value)
	}
	refuses := func(what string, n *Node, body json.RawMessage) {
		before := n.log.Last().Index
		wantEqual(t, what, n.Part(body).Status, BadRequest)
		wantEqual(t, "the last entry after "+what, n.log.Last().Index, before)
	}
	n, _, _ := startCoordinator(t)
	refuses("a part at the shard map", n, commit("z", "no plan"))
	refuses("a huge part", leaderOf(t, "a"), commit("ann", strings.Repeat("x", 4*maxParcel)))
}

func TestCoordinatorsSnapshotHasAllItsMaps(t *testing.T) {
	wantEqual(t, "a snapshot from before there were transactions", isStore([]byte(`{"Items":{}}`)), true)
	for _, field := range []string{"Items", "Sessions", "Steps", "Prepared", "Outcomes", "Primaries"} {
		wantEqual(t, "a snapshot with null for "+field, isStore(fmt.Appendf(nil, `{%q:null}`, field)), false)
	}
}

// In 41248455, the map has a key for each of a session's transactions 9 and 10, which have committed.
// Group b's snapshot holds a prepared transaction T, which puts zed.
func TestCoordinatorOpensOldDirectories(t *testing.T) {
	const session = "NQACZ7BGNETS33LRHHGKT3AI4U"
	old := t.TempDir()
	must(os.CopyFS(old, os.DirFS("41248455")))
	open := func(name string) *Node {
		t.Chdir(filepath.Join(old, name))
		n := NewNode()
		n.becomeCandidate()
		n.Execute(Command{Op: "list"}) // commits the old entries
		return n
	}
	a, b := serveGroup(t, "a", open("a").store), serveGroup(t, "b", open("b").store)
	n := open("map")

	version := a.get("ann").Version
	wantEqual(t, "ann", string(a.get("ann").Value), "10")
	wantEqual(t, "a retry", putSeq(n, session, 10, "ann"), OK)
	wantEqual(t, "ann's version after the retry", a.get("ann").Version, version)
	wantEqual(t, "the next transaction", putSeq(n, session, 11, "zoe"), OK)
	wantEqual(t, "zoe", string(b.get("zoe").Value), "11")
	wantEqual(t, "zed, while T is in doubt", b.get("zed").Status, Locked)
	tell("b", PartArgs{Do: "commit", ID: "T"})
	wantEqual(t, "zed", string(b.get("zed").Value), "1")
}
