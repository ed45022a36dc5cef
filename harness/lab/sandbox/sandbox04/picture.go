package sandbox04

import (
	"errors"
	"regexp"
	"strings"

	"zeyrho/harness/lab/story"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/dump"
)

// entryLine matches an entry in what package dump prints.
var entryLine = regexp.MustCompile(`(?m)^    \d+  (.*)`)

// paint draws the map, the frames that are only in the page cache, and those on the disk.
func (w *world) paint(picture *story.Picture) {
	keys := []story.Box{{Text: "(the store is down)"}}
	if w.store != nil {
		keys = nil
		for _, it := range w.machine().Scan(kv.Range{}).Items {
			keys = append(keys, story.Box{Text: pair(it.Key, it.Value)})
		}
	}
	all, safe := frames(w.disk.Clone()), frames(w.disk.After(nil))
	picture.Lanes = []story.Lane{
		{Name: "map", Boxes: keys},
		{Name: "page cache", Boxes: all[min(len(safe), len(all)):]},
		{Name: "disk", Boxes: safe},
	}
}

// pair puts a key and its value on one line.
func pair(key string, value []byte) string {
	return strings.ReplaceAll(key+"="+string(value), "\n", `\n`)
}

// machine reaches past the store's lock, which the store may be holding.
func (w *world) machine() *machine.Machine {
	return unexported.Value[*machine.Machine](w.store, "engine.machine.Machine")
}

// frames returns a box for each frame in the log.
func frames(d disk.Disk) (boxes []story.Box) {
	var text strings.Builder
	err := dump.Journal(&text, d, describe)
	for _, frame := range strings.Split(text.String(), ": a frame of")[1:] {
		var entries []string
		for _, m := range entryLine.FindAllStringSubmatch(frame, -1) {
			entries = append(entries, m[1])
		}
		boxes = append(boxes, story.Box{Text: "[" + strings.Join(entries, ", ") + "]"})
	}
	if errors.Is(err, dump.ErrBad) {
		boxes = append(boxes, story.Box{Text: "(a bad frame)"})
	}
	return boxes
}

func describe(index uint64, record []byte) string {
	r, err := machine.ReadRequest(record)
	switch {
	case index == 1:
		return "config"
	case err != nil:
		return "?"
	case r.Command.Op == kv.OpDelete:
		return "delete " + r.Command.Key
	case r.Command.If.Checked:
		return pair(r.Command.Key, r.Command.Value) + " if absent"
	}
	return pair(r.Command.Key, r.Command.Value)
}
