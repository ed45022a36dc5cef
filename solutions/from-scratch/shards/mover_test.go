// The rules of piece 12: a phase reaches only its own group, a 200 for a move is true, and only the mover writes plans.

package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
)

// leaderOf returns a node that leads on its own, with GROUP set to name.
func leaderOf(t *testing.T, name string) *Node {
	before := group
	t.Cleanup(func() { group = before })
	group = name
	t.Chdir(t.TempDir())
	n := NewNode()
	must(n.claim(startedAs()))
	n.becomeCandidate()
	return n
}

// routeTo adds an address to ROUTES, at which every phase gets the status that answer returns.
func routeTo(t *testing.T, name string, answer func(AddressedStep) int) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var args AddressedStep
		must(json.NewDecoder(r.Body).Decode(&args))
		w.Write(toJSON(Result{Status: answer(args)}))
	}))
	t.Cleanup(server.Close)
	t.Setenv("ROUTES", os.Getenv("ROUTES")+","+name+"="+server.Listener.Addr().String())
}

func TestAStepForAnotherGroupStaysOutOfTheLog(t *testing.T) {
	a := leaderOf(t, "a")
	got := a.Step([]byte(`{"Do":"freeze","Shard":"t","Move":1,"Group":"b"}`))
	if got.Status != WrongGroup || a.log.Last().Index != 0 {
		t.Errorf("a answers %d to a step for b, and its log ends at %d", got.Status, a.log.Last().Index)
	}
}

func TestACheckGets200OnlyWhereTheShardIsServed(t *testing.T) {
	a := leaderOf(t, "a")
	check := []byte(`{"Do":"check","Shard":"t","Group":"a"}`)
	before := a.Step(check)
	a.Step([]byte(`{"Do":"freeze","Shard":"t","Move":1,"Group":"a"}`))
	if after := a.Step(check); before.Status != OK || after.Status != WrongGroup {
		t.Errorf("a check got %d before the freeze, and %d after it", before.Status, after.Status)
	}
}

func TestAStepNamesItsGroupAndPassesAWrongAddress(t *testing.T) {
	for _, listening := range []string{"c", "b"} {
		routeTo(t, "b", func(args AddressedStep) int {
			if args.Group != listening {
				return WrongGroup
			}
			return OK
		})
	}
	if got := ask("b", Step{"drop", "t", 1}, nil); got.Status != OK {
		t.Errorf("got %d, although b's second address is right", got.Status)
	}
}

func TestAMoveGets200OnlyIfTheGroupServesTheShard(t *testing.T) {
	routeTo(t, "a", func(AddressedStep) int { return Superseded }) // a has given t to some other group
	routeTo(t, "b", func(AddressedStep) int { return WrongGroup })
	n := leaderOf(t, "")
	for _, to := range []string{"a", "b", "b"} {
		if got := n.Move(toJSON(MoveArgs{Shard: "t", To: to})); got.Status == OK {
			t.Errorf("a move to %s got 200, but %[1]s does not serve the shard", to)
		}
	}
}

func TestAClientCannotWriteAPlan(t *testing.T) {
	routeTo(t, "a", func(AddressedStep) int { return OK })
	n := leaderOf(t, "")
	for _, c := range []struct {
		cmd  Command
		want int
	}{
		{Command{Op: "put", Key: "t"}, BadRequest},
		{Command{Op: "delete", Key: "ü"}, BadRequest},
		{Command{Op: "txn", Txn: Txn{Put: map[string]string{"t": "1"}}}, BadRequest},
		{Command{Op: "txn", Txn: Txn{Delete: []string{"t"}}}, BadRequest},
		{Command{Op: "txn", Txn: Txn{If: map[string]int{"t": 0}}}, OK},
		{Command{Op: "get", Key: "t"}, NotFound},
		{Command{Op: "list", Key: "t"}, OK},
		{Command{Op: "put", Key: "tom"}, OK},
	} {
		if got := n.ExecuteInGroup(c.cmd); got.Status != c.want {
			t.Errorf("the shard map answers %d to %+v, and must answer %d", got.Status, c.cmd, c.want)
		}
	}
}
