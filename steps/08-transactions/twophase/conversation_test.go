package twophase_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// TestConversations runs the data-driven scripts in testdata. A script sends the requests of the coordinator
// and of the clients. Each command is followed by a line of dashes and by its expected output:
//
//	bank                       alice has 100 in group a, and zoe has 100 in group b
//	get b zoe                  a client reads at group b
//	put b zoe 5                a client writes; so does delete b zoe
//	prepare b T1 primary=a     a request for T1; commit, abort and forget work alike
//	commit b T1 numbered       the request has an Idempotency-Key
//
// A request's conditions and writes follow it, one on each line: "if zoe 1", "put zoe 110". After a change,
// record the output again with this command and read the diff:
//
//	go test ./steps/08-transactions/twophase -run Conversations -rewrite
func TestConversations(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, player(t))
	})
}

// player returns a function that runs the next command of a script. It runs each command twice, once on groups
// that have just restarted from a snapshot, and requires the same output.
func player(t *testing.T) func(*testing.T, *datadriven.TestData) string {
	steady, restarted := newConversation(t), newConversation(t)
	return func(t *testing.T, d *datadriven.TestData) string {
		require.NoError(t, checkWords(d), d.Pos)
		output := steady.do(d)
		restarted.restart()
		require.Equal(t, output, restarted.do(d), "%s: a node that starts from a snapshot must answer alike", d.Pos)
		return output
	}
}

// conversation holds the state of groups a and b while a script runs.
type conversation struct {
	t      *testing.T
	groups map[string]log
	named  map[string]bool // the keys that the script's transactions have used so far
}

func newConversation(t *testing.T) conversation {
	return conversation{t, map[string]log{"a": newLog(t), "b": newLog(t)}, map[string]bool{}}
}

// restart rebuilds every group from a snapshot.
func (c conversation) restart() {
	for name, l := range c.groups {
		c.groups[name] = l.restored()
	}
}

// do carries out a command and returns its output.
func (c conversation) do(d *datadriven.TestData) string {
	if d.Cmd == "bank" {
		return c.put("a", "alice", "100") + c.put("b", "zoe", "100")
	}

	group := c.word(d, 0)
	switch d.Cmd {
	case "get":
		return c.get(group, c.word(d, 1))
	case "put":
		return c.put(group, c.word(d, 1), c.word(d, 2))
	case "delete":
		return c.delete(group, c.word(d, 1))
	default:
		return c.send(group, c.part(d))
	}
}

// word returns the command's argument at a zero-based index.
func (c conversation) word(d *datadriven.TestData, at int) string {
	return d.CmdArgs[at].Key
}

// part builds the two-phase commit request that a command describes.
func (c conversation) part(d *datadriven.TestData) twophase.Request {
	p := twophase.Request{ID: c.word(d, 1), Do: twophase.Action(d.Cmd), Numbered: d.HasArg("numbered")}
	d.MaybeScanArgs(c.t, "primary", &p.Primary)
	if d.Input != "" {
		p.Txn = c.share(d)
	}

	_, err := twophase.Decode(p.Record())
	require.NoError(c.t, err, d.Pos)
	return p
}

// share parses the conditions and writes in the lines below a command.
func (c conversation) share(d *datadriven.TestData) *mvcc.Txn {
	share := &mvcc.Txn{If: map[string]kv.Version{}, Put: map[string]mvcc.Value{}}
	for line := range strings.Lines(d.Input) {
		var clause, key, value string
		_, err := fmt.Sscan(line, &clause, &key, &value)
		require.NoError(c.t, err, d.Pos)
		c.named[key] = true

		switch clause {
		case "if":
			version, err := strconv.ParseUint(value, 10, 64)
			require.NoError(c.t, err, d.Pos)
			share.If[key] = kv.Version(version)
		case "put":
			share.Put[key] = mvcc.Value(value)
		}
	}
	return share
}

func (c conversation) get(group, key string) string {
	l := c.groups[group]
	if writers := holders(l, reading(key)); writers != "" {
		return fmt.Sprintf("%s: wait for %s\n", group, writers)
	}
	return fmt.Sprintf("%s: %s\n", group, item(l.Get(key)))
}

func (c conversation) put(group, key, value string) string {
	return c.report(group, c.groups[group].put(key, value))
}

func (c conversation) delete(group, key string) string {
	return c.report(group, c.groups[group].add(string(mvcc.Txn{Delete: []string{key}}.Record())))
}

func (c conversation) send(group string, p twophase.Request) string {
	return c.report(group, c.groups[group].add(string(p.Record())))
}

// report formats a group's result for an entry, followed by the group's keys, transaction records and locks.
func (c conversation) report(group string, r kv.Result) string {
	l := c.groups[group]
	return fmt.Sprintf("%s: %s\n", group, answer(r)) + row("keys", keys(l)) + row("records", records(l)) + row("locks", c.locks(l))
}

func row(title string, cells []string) string {
	return fmt.Sprintf("   %-7s %s\n", title, cmp.Or(strings.Join(cells, "; "), "none"))
}

func answer(r kv.Result) string {
	switch {
	case twophase.WasDeferred(r):
		return "deferred"
	case r.Status == kv.Done:
		return "yes"
	case r.Status == kv.Conflict && r.Version == 0:
		return "no, a condition does not hold"
	case r.Status == kv.Conflict:
		return "no, that contradicts my record"
	default:
		return r.Status.String()
	}
}

func item(it kv.Item) string {
	if !it.Exists() {
		return "absent"
	}
	return fmt.Sprintf("%s = %s, version %d", it.Key, it.Value, it.Version)
}

func keys(l log) (all []string) {
	for _, it := range twophase.Scan(l, kv.Range{}).Items {
		all = append(all, item(it))
	}
	return all
}

func records(l log) (all []string) {
	for it := range l.From("\xff") {
		id := strings.TrimPrefix(it.Key, "\xff")
		if p, prepared := l.Find(id); prepared {
			all = append(all, fmt.Sprintf("%s prepared, primary %s", id, p.Primary))
			continue
		}
		outcome, _, _ := strings.Cut(string(it.Value), " ") // a checksum follows
		all = append(all, id+" "+outcome)
	}
	return all
}

// locks lists the group's locks. It detects them by their effect: an exclusive lock blocks a reader, a shared
// lock only a writer.
func (c conversation) locks(l log) (all []string) {
	for _, key := range slices.Sorted(maps.Keys(c.named)) {
		stopReader := holders(l, reading(key))
		stopWriter := holders(l, twophase.Write(key))
		switch {
		case stopReader != "":
			all = append(all, fmt.Sprintf("%s exclusive, by %s", key, stopReader))
		case stopWriter != "":
			all = append(all, fmt.Sprintf("%s shared, by %s", key, stopWriter))
		}
	}
	return all
}

func reading(key string) mvcc.Txn { return mvcc.Txn{If: map[string]kv.Version{key: 0}} }

// holders returns the IDs of the transactions whose locks block need, or "" if there are none.
func holders(l log, need mvcc.Txn) string {
	ids := slices.Sorted(twophase.LocksIn(l.Map).Holders(need))
	return strings.Join(slices.Compact(ids), " and ")
}
