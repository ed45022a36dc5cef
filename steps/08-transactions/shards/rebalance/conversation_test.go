package rebalance_test

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// TestConversations runs the data-driven scripts in testdata/conversations. A script sends the requests of the
// movers and of the clients. Each command is followed by a line of dashes and by its expected output:
//
//	groups m t                  group a begins at "", group b at m, and group c at t
//	get nina                    a client asks every group for a key
//	put b nina 100              it writes at group b; options: if=7 (only at that version), times=50
//	plan a 1 group=b from=p     a mover sends group a the plan of move 1: b will begin at p
//	freeze b 1                  it sends group b a phase of move 1; likewise copy, take, drop and done
//	drop b 1 delay=slow         the phase passes the check, but its entry does not reach the log yet
//	arrive slow                 the entry reaches the log
//	finish                      somebody finishes the first group's latest move
//	prepare b T1 nina 110       group b prepares T1, which will write that key
//	commit b T1                 it commits T1
//	restart b                   it starts again from a snapshot
//
// After a change, record the output again with this command and read the diff:
//
//	go test ./steps/08-transactions/shards/rebalance -run Conversations -rewrite
func TestConversations(t *testing.T) {
	datadriven.Walk(t, "testdata/conversations", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, player())
	})
}

// player returns a function that carries out the next command of a script.
func player() func(*testing.T, *datadriven.TestData) string {
	c := &conversation{delayed: map[string]delayed{}}
	return func(t *testing.T, d *datadriven.TestData) string {
		require.NoError(t, c.checkWords(d), d.Pos)
		return c.do(command{t, d})
	}
}

// conversation holds the state of the groups while a script runs.
type conversation struct {
	*store
	groups  []string // the names of the groups that the script uses
	delayed map[string]delayed
}

// delayed is an entry that has passed rebalance.Check, but has not reached its group's log yet.
type delayed struct {
	group string
	entry rebalance.Entry
}

// command is a command of a script.
type command struct {
	t *testing.T
	*datadriven.TestData
}

// word returns the command's argument at a zero-based index.
func (d command) word(at int) string {
	return d.CmdArgs[at].Key
}

// do carries out a command and returns its output.
func (c *conversation) do(d command) string {
	switch d.Cmd {
	case "groups":
		return c.begin(d)
	case "get":
		return c.get(d.word(0))
	case "put":
		return c.write(d)
	case "plan", "freeze", "copy", "take", "drop", "done":
		return c.phase(d)
	case "arrive":
		require.Contains(d.t, c.delayed, d.word(0), d.Pos)
		late := c.delayed[d.word(0)]
		return c.log(late.group, late.entry.Record())
	case "finish":
		return c.finish()
	case "prepare":
		share := mvcc.Txn{Put: map[string]mvcc.Value{d.word(2): mvcc.Value(d.word(3))}}
		return c.log(d.word(0), twophase.Request{ID: d.word(1), Do: twophase.Prepare, Primary: "a", Txn: &share}.Record())
	case "commit":
		return c.log(d.word(0), twophase.Request{ID: d.word(1), Do: twophase.Commit}.Record())
	case "restart":
		c.restart(d.word(0))
		return c.report(d.word(0), "restarted")
	default:
		d.Fatalf(d.t, "unknown command %q", d.Cmd)
		return ""
	}
}

func (c *conversation) begin(d command) (output string) {
	splitPoints := []string{""}
	for _, arg := range d.CmdArgs {
		splitPoints = append(splitPoints, arg.Key)
	}

	c.store = newStore(d.t, splitPoints...)
	c.groups = names[:len(splitPoints)]
	for _, group := range c.groups {
		output += fmt.Sprintf("%s: %s\n", group, share(c.maps[group].State))
	}
	return output
}

func (c *conversation) get(key string) (output string) {
	for _, group := range c.groups {
		output += fmt.Sprintf("%s: %s\n", group, read(c.maps[group], key))
	}
	return output
}

// read describes how a group would answer a read of key.
func read(m *rebalance.Map, key string) string {
	need := twophase.Write(key)
	it := m.Get(key)
	switch {
	case !m.State.Owns(need):
		return "ask " + m.State.ShardMap.Owner(key).Name
	case m.State.Waits(need):
		return "wait, it is frozen"
	case twophase.LocksIn(m).Block(need):
		return "wait, it is locked"
	case !it.Exists():
		return "absent"
	default:
		return item(it.Key, it.Value, it.Version)
	}
}

func (c *conversation) write(d command) string {
	group, key := d.word(0), d.word(1)
	t := mvcc.Txn{Put: map[string]mvcc.Value{key: mvcc.Value(d.word(2))}}
	var version uint64
	if d.MaybeScanArgs(d.t, "if", &version) {
		t.If = map[string]kv.Version{key: kv.Version(version)}
	}

	times := 1
	d.MaybeScanArgs(d.t, "times", &times)
	for range times - 1 {
		c.change(group, t.Record())
	}
	return c.log(group, t.Record())
}

// phase does what a server does with a mover's request: it checks the phase, and then logs it.
func (c *conversation) phase(d command) string {
	group := d.word(0)
	number, err := strconv.Atoi(d.word(1))
	require.NoError(d.t, err, d.Pos)
	r := rebalance.Request{Move: number, Do: rebalance.Phase(d.Cmd)}
	d.MaybeScanArgs(d.t, "group", &r.Group)
	d.MaybeScanArgs(d.t, "from", &r.From)

	e, err := rebalance.Check(c.maps[group].State, r, c.ask)
	if err != nil {
		return fmt.Sprintf("%s: %v\n", group, err)
	}
	var name string
	if d.MaybeScanArgs(d.t, "delay", &name) {
		c.delayed[name] = delayed{group, e}
		return group + ": the step has passed the check, and is not in the log yet\n"
	}
	return c.log(group, e.Record())
}

func (c *conversation) finish() (output string) {
	err := rebalance.Finish(c.maps["a"].State.Move, func(g rebalance.Group, r rebalance.Request) error {
		output += fmt.Sprintf("%s of move %d → %s\n", r.Do, r.Move, g.Name)
		return c.send(g, r)
	})
	require.NoError(c.t, err)

	for _, group := range c.groups {
		output += c.report(group, "afterwards")
	}
	return output
}

// log adds an entry to a group's log and reports the result.
func (c *conversation) log(group string, record []byte) string {
	r := c.change(group, record)
	switch {
	case twophase.WasDeferred(r):
		return c.report(group, "deferred")
	case r.Status == kv.Done:
		return c.report(group, fmt.Sprintf("ok, entry %d, version %d", c.last[group], r.Version))
	default:
		return c.report(group, "refused")
	}
}

// report returns a group's answer and its state. It leaves out the rows that would be empty.
func (c *conversation) report(group, answer string) string {
	m := c.maps[group]
	var keys, inTransit, prepared []string
	for _, it := range twophase.Scan(m, kv.Range{}).Items {
		keys = append(keys, item(it.Key, it.Value, it.Version))
	}
	for _, it := range m.InTransit() {
		inTransit = append(inTransit, item(it.Key, it.Value, it.Version))
	}
	for _, p := range m.Open {
		for key := range p.Txn.Put { // there is only one
			prepared = append(prepared, p.ID+" locks "+key)
		}
	}

	output := fmt.Sprintf("%s: %s\n", group, answer)
	output += row("move", progress(m.State))
	output += row("share", share(m.State))
	output += row("keys", cmp.Or(strings.Join(keys, "; "), "none"))
	output += row("in transit", inTransit...)
	return output + row("prepared", prepared...)
}

func row(title string, cells ...string) string {
	text := strings.Join(cells, "; ")
	if text == "" {
		return ""
	}
	return fmt.Sprintf("   %-11s %s\n", title, text)
}

func item(key string, value []byte, v kv.Version) string {
	return fmt.Sprintf("%s = %s, version %d", key, value, v)
}

// progress describes what a group knows about its latest move, or returns "" if it has heard of none.
func progress(s rebalance.State) string {
	if s.Phase == "" {
		return ""
	}
	return fmt.Sprintf("%d, from %s to %s, has reached %s", s.Move.Number(), s.Move.Source, s.Move.Destination, s.Phase)
}

func share(s rebalance.State) string {
	own := s.ShardMap.Share(s.Group)
	if s.Frozen {
		return fmt.Sprintf("%v; frozen: %v", own, s.Move.Span)
	}
	return own.String()
}
