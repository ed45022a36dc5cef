package clustersim

import (
	"reflect"
	"regexp"
	"strings"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/05-replication/node"
)

// The events that a Trigger can wait for. The names of messages and files come from whatever the
// nodes send and write, so a new kind of either needs no line here.

// The events that concern a node's role.
const (
	starts         = "starts"
	entersTerm     = "enters an epoch"
	beginsToLead   = "begins to lead"
	ceasesToLead   = "ceases to lead"
	changesMembers = "changes the members"
)

var roleEvents = []string{starts, entersTerm, beginsToLead, ceasesToLead, changesMembers}

// The other events begin with one of these, which is followed by a message or a disk operation.
const (
	sends    = "sends "
	receives = "receives "
	aboutTo  = "is about to "
)

// aboutMessage reports whether t waits for a message, and so for an event that has a peer.
func (t Trigger) aboutMessage() bool {
	return strings.HasPrefix(t.Event, sends) || strings.HasPrefix(t.Event, receives)
}

// renameMessage gives the message in a saved trigger, such as "sends Want", the name of its type.
func (t *Trigger) renameMessage() {
	if words := strings.SplitN(t.Event, " ", 3); t.aboutMessage() {
		words[1] = script.MessageType(words[1])
		t.Event = renamedFlags.Replace(strings.Join(words, " "))
	}
}

// renamedFlags maps the flags of messages in saved triggers to today's. A vote's Torn is no longer a flag.
var renamedFlags = strings.NewReplacer(
	"AppendEntriesReply (OK", "AppendEntriesReply (Success",
	"Yes, Torn)", "VoteGranted)", "Yes)", "VoteGranted)",
	"RequestVoteReply (Torn)", "RequestVoteReply", "PreVote, Torn)", "PreVote)",
)

// observeSend reports whether a fault has taken m out of the network.
func (w *world) observeSend(m node.Message) (taken bool) {
	if !w.watching() {
		return false
	}
	return w.observe(occurrence{event: sends + kindOf(m), self: w.all[m.From-1], peer: w.all[m.To-1], message: new(m)})
}

func (w *world) observeReceive(m node.Message) {
	if w.watching() {
		w.observe(occurrence{event: receives + kindOf(m), self: w.all[m.To-1], peer: w.all[m.From-1]})
	}
}

// kindOf names a message by its type, and by the flags and lists that are set in it:
// "AppendEntriesReply (Success)", "AppendEntries (Entries)". So a rare answer is an event of its own, however common its type is.
func kindOf(m node.Message) string {
	name := reflect.TypeOf(m.Body).Name()
	set := setFields(reflect.ValueOf(m.Body), nil)
	set = setFields(reflect.ValueOf(m.Header), set)
	if len(set) > 0 {
		return name + " (" + strings.Join(set, ", ") + ")"
	}
	return name
}

// setFields appends the names of v's true flags and non-empty lists to set.
func setFields(v reflect.Value, set []string) []string {
	if v.Kind() != reflect.Struct {
		return set
	}
	for i := range v.NumField() {
		switch f := v.Field(i); {
		case f.Type() == reflect.TypeFor[node.Replacements](): // once there are any, every message has them
		case f.Kind() == reflect.Struct:
			set = setFields(f, set)
		case f.Kind() == reflect.Bool && f.Bool(), f.Kind() == reflect.Slice && f.Len() > 0:
			set = append(set, v.Type().Field(i).Name)
		}
	}
	return set
}

// observeRole compares a node's role with the one it had when its turn began.
func (h *host) observeRole(before node.HardState) {
	now := h.process.HardState
	if now.Term != before.Term {
		h.w.observe(occurrence{event: entersTerm, self: h})
	}
	switch {
	case now.Leads && !before.Leads:
		h.w.observe(occurrence{event: beginsToLead, self: h})
	case before.Leads && !now.Leads:
		h.w.observe(occurrence{event: ceasesToLead, self: h})
	}
}

// fileNumber matches the part of a name that differs between files of the same kind.
var fileNumber = regexp.MustCompile(`^[0-9a-f]{6,}`)

// observeDisk is called before every operation on a host's disk.
func (h *host) observeDisk(op memdisk.Op) {
	h.w.invariants.checkRepair(h, op)
	if h.w.watching() && op.Kind.Changes() {
		what := string(op.Kind) + " " + fileNumber.ReplaceAllString(op.Name, "*")
		h.w.observe(occurrence{event: aboutTo + strings.TrimSpace(what), self: h})
	}
	h.pendingCrash.approach(h.disk, op)
}
