package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"zeyrho/harness/history"
	"zeyrho/harness/real"
	"zeyrho/harness/sim"
)

// scene is a picture of a run in the simulated world. The run follows the plan in
// docs/runs/NAME.plan.json, so everything in the picture has happened.
type scene struct {
	title     string   // alternative text, for those who cannot see the picture
	headline  string   // what the picture is about, in a few words
	verdict   string   // how it ends; the run decides whether that gets a ✓ or a ✗
	lanes     []string // clients and nodes, from left to right
	positions bool     // if set, notes say what each node has written, synced and applied
	elects    bool     // if set, a node is shown to enter a term before that term has a leader
	// from and until pick the first and the last event. If the first is a fault, it
	// must be one that cuts a node off.
	from, until func(e history.Event) bool
	// shows picks the messages to draw. It is called in the order in which they were sent.
	shows func(m history.Event) bool
}

// scenes returns the pictures of runs, by name.
func scenes() map[string]scene {
	return map[string]scene{
		// One write that waits for two disks of three.
		"05-write": {
			title:     "A write: the leader writes it down and sends it, a follower acknowledges it, the client is told, and at last the followers hear that it is committed",
			headline:  "One write, which becomes entry 2",
			verdict:   "The client hears ok once two disks have it.",
			lanes:     []string{"client 1", "n1", "n2", "n3"},
			positions: true,
			from:      func(e history.Event) bool { return e.Kind == history.Position && e.Positions.Written == 2 },
			until:     reaches("n3", 2),
			shows:     func(history.Event) bool { return true },
		},
		// An old leader that learns too late that it is one.
		"05-deposed": {
			title:    "An old leader is cut off and replaced; it answers a read with what was true before, until the first message of the later term arrives",
			headline: "A leader is replaced, and does not know",
			verdict:  "Client 2 reads an overwritten value.",
			lanes:    []string{"client 1", "client 2", "n1", "n2", "n3"},
			from:     says(history.Fault, "n1", "split"),
			until:    reaches("n1", 4),
			shows:    deposes(),
		},
		// A log whose end nobody else has.
		"05-tail": {
			title:    "Asynchronous replication: a leader that is cut off acknowledges an entry that no other node has, and has to cut it off when it comes back",
			headline: "A leader says ok without a follower",
			verdict:  "The first ok was false: that write is gone.",
			lanes:    []string{"client 1", "n1", "n2", "n3"},
			from:     says(history.Fault, "n1", "split"),
			until:    reaches("n1", 4),
			shows: func(m history.Event) bool {
				return carries(m) && (m.Until > 0 || m.Node == "n1") || m.To == "n1" && m.Until > 0
			},
		},
		// A learner that is sent a snapshot, of which a chunk is lost.
		"06-transfer": {
			title:    "A learner asks for a snapshot chunk by chunk; one is lost, and it asks again from there; then it is sent entries",
			headline: "A snapshot is sent, and one chunk is lost",
			verdict:  "n4 asks again, and catches up.",
			lanes:    []string{"n1", "n4"},
			from:     says(history.Note, "n4", "joins"),
			until:    reaches("n4", 153),
			shows:    transfers(),
		},
		// A node that no longer hears its leader and becomes the next one.
		"07-election": {
			title:     "n1 is gone; n3 asks n2 whether it would be elected, then becomes a candidate in term 2; n2 enters term 2 and votes; n3 leads and appends a no-op entry",
			headline:  "The leader, n1, is gone",
			verdict:   "n3 leads, with two votes of three.",
			lanes:     []string{"n2", "n3"},
			positions: true,
			elects:    true,
			from:      says(history.Message, "n3", "would you vote"),
			until:     reaches("n3", 8),
			shows:     func(history.Event) bool { return true },
		},
	}
}

// deposes picks the messages that carry entries, the first acknowledgement of each
// entry of the new leader, and whatever reaches the old leader.
func deposes() func(history.Event) bool {
	acknowledged := map[string]bool{}
	return func(m history.Event) bool {
		if ack := label(m); m.Node == "n3" && m.To == "n2" && !acknowledged[ack] {
			acknowledged[ack] = true
			return true
		}
		return carries(m) || m.To == "n1" && m.Until > 0
	}
}

// transfers picks the messages of a snapshot transfer. The leader keeps offering
// the snapshot; only the first offer is drawn.
func transfers() func(history.Event) bool {
	offers := 0
	return func(m history.Event) bool {
		if strings.Contains(m.Text, "there is a snapshot") {
			offers++
			return offers == 1
		}
		return carries(m) || strings.Contains(m.Text, "I have nothing") || strings.Contains(m.Text, "the snapshot")
	}
}

// draw runs the plan of that name and draws the result.
func (sc scene) draw(name string, w io.Writer) error {
	root, err := real.Root(".")
	if err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(root, "docs", "runs", name+".plan.json"))
	if err != nil {
		return err
	}
	plan, err := sim.ReadPlan(text)
	if err != nil {
		return err
	}
	r, err := sim.Run(plan, true)
	if err != nil {
		return err
	}
	if sc.elects {
		nameCandidates(r.History.Events)
	}
	s, err := sc.sequence(r.History, r.Findings)
	if err != nil {
		return err
	}
	return s.draw(w)
}

// nameCandidates gives a role to the nodes that have entered a term and know of no leader in it,
// which a history calls starting. The node that the term is named after is the candidate.
func nameCandidates(events []history.Event) {
	for i, e := range events {
		if e.Kind != history.Position || e.Role != "starting" {
			continue
		}
		events[i].Role = "follower"
		if strings.HasSuffix(e.Epoch, "."+e.Node) {
			events[i].Role = "candidate"
		}
	}
}

// says picks the events of that kind and node that contain text.
func says(kind, node, text string) func(history.Event) bool {
	return func(e history.Event) bool {
		return e.Kind == kind && e.Node == node && strings.Contains(e.Text, text)
	}
}

// reaches picks the events in which node has applied everything up to index.
func reaches(node string, index uint64) func(history.Event) bool {
	return func(e history.Event) bool {
		return e.Kind == history.Position && e.Node == node && e.Positions.Applied >= index
	}
}

// carries reports whether a message has entries in it.
func carries(m history.Event) bool { return strings.Contains(m.Text, ": entr") }

// abridged turns the text of a message or a note into a label. The first pattern
// that matches counts.
var abridged = []struct{ pattern, label string }{
	{`entry (\d+)@`, "append $1"},
	{`entries (\d+) to (\d+)@`, "append $1..$2"},
	{`(?:epoch|term) 1\.\S+: nothing new .* (committed \d+)`, "$1"}, // a heartbeat of the first leader
	{`(?:epoch|term) (\S+): nothing new`, "term $1"},                // a heartbeat of its successor
	{`I have (\d+)`, "ack $1"},
	{`I have nothing`, "$0"},
	{`would you vote for me`, "$0?"},
	{`vote for me|I would|you have my vote`, "$0"},
	{`promotes`, "promoted"},
	{`joins`, "$0"},
}

// label says in a few words what a message or a note is.
func label(e history.Event) string {
	var at, epoch, previous string
	var index, from, size int
	_, body, _ := strings.Cut(e.Text, ": ")
	if n, _ := fmt.Sscanf(body, "there is a snapshot of %s of %d", &at, &size); n == 2 {
		return fmt.Sprintf("a snapshot: %d KiB", size>>10)
	}
	if n, _ := fmt.Sscanf(body, "I want the snapshot of %s from byte %d", &at, &from); n == 2 {
		return fmt.Sprintf("I want it from %d KiB on", from>>10)
	}
	if n, _ := fmt.Sscanf(body, "%d bytes of the snapshot of %s from %d", &size, &at, &from); n == 3 {
		return fmt.Sprintf("%d to %d KiB", from>>10, (from+size)>>10)
	}
	if n, _ := fmt.Sscanf(body, "entry %d@%s after %d@%s", &index, &epoch, &from, &previous); n == 4 && epoch+"," != previous {
		return fmt.Sprintf("no-op %d", index) // the first entry of an epoch
	}
	for _, a := range abridged {
		re := regexp.MustCompile(a.pattern)
		if match := re.FindString(e.Text); match != "" {
			return re.ReplaceAllString(match, a.label)
		}
	}
	return e.Text
}
