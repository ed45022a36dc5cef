package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"zeyrho/harness/internal/matrix/unexported"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/dump"
	"zeyrho/steps/04-journal/machine"
)

// entryLine matches an entry in what package dump prints.
var entryLine = regexp.MustCompile(`(?m)^    \d+  (.*)`)

// picture shows the map, the frames that are only in the page cache, and those on the disk.
func (w *world) picture() string {
	keys := []string{"(the store is down)"}
	if w.store != nil {
		keys = nil
		for _, it := range w.machine().Scan(kv.Range{}).Items {
			keys = append(keys, fmt.Sprintf("%s=%s", it.Key, it.Value))
		}
	}
	all, safe := frames(w.disk.Clone()), frames(w.disk.After(nil))
	return row("map", keys) + row("page cache", all[min(len(safe), len(all)):]) + row("disk", safe)
}

// machine reaches past the store's lock, which the store may be holding.
func (w *world) machine() *machine.Machine {
	return unexported.Value[*machine.Machine](w.store, "engine.machine")
}

func row(name string, boxes []string) string {
	return strings.TrimRight(fmt.Sprintf("    %-10s | %s", name, strings.Join(boxes, " ")), " ") + "\n"
}

// frames returns a box for each frame in the log.
func frames(d disk.Disk) (boxes []string) {
	var text strings.Builder
	err := dump.Journal(&text, d, describe)
	for _, frame := range strings.Split(text.String(), ": a frame of")[1:] {
		var entries []string
		for _, m := range entryLine.FindAllStringSubmatch(frame, -1) {
			entries = append(entries, m[1])
		}
		boxes = append(boxes, "["+strings.Join(entries, ", ")+"]")
	}
	if errors.Is(err, dump.ErrBad) {
		boxes = append(boxes, "(a bad frame)")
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
	case r.Command.If.Checked:
		return fmt.Sprintf("%s=%s if absent", r.Command.Key, r.Command.Value)
	}
	return fmt.Sprintf("%s=%s", r.Command.Key, r.Command.Value)
}
