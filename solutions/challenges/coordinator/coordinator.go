//go:build solution

package main

import (
	"crypto/rand"
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// TryAgain is the answer after an abort that the client's conditions have not caused.
const TryAgain = NotLeader

// The shard map keeps each session's latest attempt under this prefix. A plan's key is one character.
const attemptPrefix = "attempt of "

func isAttempt(key string) bool { return strings.HasPrefix(key, attemptPrefix) }

// Attempt is one run of two-phase commit. An ID that was aborted stays aborted, so a retry may need another.
type Attempt struct {
	ID, Primary string
	Seq         int // the transaction's number in its session
	Status      int // Unknown until its coordinator has written the answer down
}

// Share is one group's part of a transaction, as parseTxn wants it.
type Share struct {
	If     map[string]int    `json:"if"`
	Put    map[string]string `json:"put"`
	Delete []string          `json:"delete,omitzero"`
}

// ExecuteOrCoordinate makes the shard map the coordinator of every transaction that it gets.
func (n *Node) ExecuteOrCoordinate(cmd Command) Result {
	if cmd.Op != "txn" || startedAs() != shardMap {
		return n.ExecuteInGroup(cmd)
	}
	// An empty transaction shows whether this node leads, knows the session, and still accepts the number.
	admitted := n.ExecuteInGroup(Command{Op: "txn", Session: cmd.Session, Seq: cmd.Seq})
	if admitted.Status != OK {
		return admitted
	}
	if status := n.coordinate(cmd); status != OK {
		return Result{Status: status}
	}
	return admitted
}

// coordinate returns the answer to a transaction. It begins an attempt only once the session's last has ended.
func (n *Node) coordinate(cmd Command) int {
	shares, ok := n.split(cmd.Txn)
	if !ok {
		return TryAgain
	}
	groups := slices.Sorted(maps.Keys(shares))
	attempt := Attempt{ID: rand.Text(), Primary: groups[0], Status: Unknown}
	if cmd.Session == "" {
		return attempt.run(shares)
	}

	last, version, ok := n.lastAttempt(cmd.Session)
	if !ok {
		return TryAgain
	}
	if last.Seq > cmd.Seq { // overtaken since it was admitted
		return Superseded
	}
	if last.Status == Unknown { // its shards may have moved since, but its outcome has not
		last.Status = statusOf(decide(last.ID, last.Primary))
	}
	switch {
	case last.Seq == cmd.Seq && last.Status != TryAgain:
		return last.Status
	case last.Status == Unknown: // an earlier transaction, which might yet commit on top of this one
		return TryAgain
	}

	// Write it down first, so that a retry finds it. Of two copies that come at once, only one can.
	key := attemptPrefix + cmd.Session
	attempt.Seq = cmd.Seq
	claimed := n.Execute(Command{Op: "put", Key: key, Value: toJSON(attempt), IfVersion: &version})
	if claimed.Status != OK {
		return TryAgain
	}
	attempt.Status = attempt.run(shares)
	// With the answer written down, the session's next transaction does not depend on this primary.
	saved := n.Execute(Command{Op: "put", Key: key, Value: toJSON(attempt), IfVersion: &claimed.Version})
	if attempt.Status == Conflict && saved.Status != OK {
		return Unknown // 412 is final, but a retry may have taken over
	}
	return attempt.Status
}

// lastAttempt returns a session's latest attempt, if it has made one, and the version of its key.
func (n *Node) lastAttempt(session string) (last Attempt, version int, ok bool) {
	version, ok = n.load(attemptPrefix+session, &last)
	if !ok || version != 0 {
		return last, version, ok
	}
	last, ok = n.attemptInOldDirectory(session)
	return last, 0, ok
}

// run carries out two-phase commit, and returns the client's answer.
func (a Attempt) run(shares map[string]*Share) int {
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(shares)), func(name string) bool { return name == a.Primary })
	vote := OK
	for _, name := range others {
		vote = tell(name, PartArgs{Do: "prepare", ID: a.ID, Txn: toJSON(shares[name]), Primary: a.Primary})
		if vote != OK {
			break
		}
	}
	outcome := "abort" // safe as long as the primary has not been asked to commit
	if vote == OK {
		outcome = "commit"
		vote = tell(a.Primary, PartArgs{Do: "commit", ID: a.ID, Txn: toJSON(shares[a.Primary])})
		if vote != OK { // a no, or no answer: only the primary can tell
			outcome = decide(a.ID, a.Primary)
		}
	}
	if outcome == "" {
		return Unknown
	}
	for _, name := range others { // a group that misses this asks the primary
		tell(name, PartArgs{Do: outcome, ID: a.ID})
	}
	if vote == Conflict {
		return Conflict
	}
	return statusOf(outcome)
}

func statusOf(outcome string) int {
	switch outcome {
	case "commit":
		return OK
	case "abort":
		return TryAgain
	}
	return Unknown
}

// split returns the share of each group that has one of the keys. It reports false if the plans cannot be read.
func (n *Node) split(txn Txn) (map[string]*Share, bool) {
	shares, byShard := map[string]*Share{}, map[string]*Share{}
	for _, key := range keysOf(Command{Txn: txn}) {
		if byShard[shardOf(key)] != nil {
			continue
		}
		plan := Plan{To: "a", Done: true}
		if _, ok := n.load(shardOf(key), &plan); !ok {
			return nil, false
		}
		name := locate(shardOf(key), plan)
		if shares[name] == nil {
			shares[name] = &Share{If: map[string]int{}, Put: map[string]string{}}
		}
		byShard[shardOf(key)] = shares[name]
	}
	for key, version := range txn.If {
		byShard[shardOf(key)].If[key] = version
	}
	for key, value := range txn.Put {
		byShard[shardOf(key)].Put[key] = value
	}
	for _, key := range txn.Delete {
		share := byShard[shardOf(key)]
		share.Delete = append(share.Delete, key)
	}
	if len(shares) == 0 { // even without keys it needs an attempt, which settles its session's previous one
		shares["a"] = &Share{If: map[string]int{}, Put: map[string]string{}}
	}
	return shares, true
}

// locate returns the group to ask for a shard. It helps an open move along: if it went on
// using the source, a busy shard might never be free of locks for its freeze.
func locate(shard string, plan Plan) string {
	if plan.Done {
		return plan.To
	}
	switch ask(plan.From, Step{"freeze", shard, plan.Move}, nil).Status {
	case BadRequest: // too large to move, so the source goes on serving
		return plan.From
	case OK:
		carryOut(shard, plan)
	}
	return plan.To // if the shard has not arrived there yet, that group votes no
}

// load reads a key of the shard map into v, and leaves v alone if the key is absent.
func (n *Node) load(key string, v any) (version int, ok bool) {
	read := n.Execute(Command{Op: "get", Key: key})
	return read.Version, read.Status == NotFound || json.Unmarshal(read.Value, v) == nil
}
