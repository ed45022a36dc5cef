package stories_test

import (
	"container/list"
	"fmt"
	"strings"

	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/dump"
)

// paint draws the queue and the map, and the log's frames before and after the end of the synced part.
func (s *server) paint(p *story.Picture) {
	if s.store == nil {
		return
	}
	frames := framesOn(s.disk.Clone())
	synced := len(framesOn(s.disk.After(nil)))
	for i := synced; i < len(frames); i++ {
		frames[i].Style = story.Pending
	}

	p.Lanes = []story.Lane{
		{Owner: "in memory", Name: "queue", Boxes: s.queued()},
		{Owner: "in memory", Name: "map", Boxes: s.keys()},
		{Owner: "in the file", Name: "synced", Boxes: frames[:synced]},
		{Owner: "in the file", Name: "not yet synced", Boxes: frames[synced:]},
	}
}

func (s *server) queued() (boxes []story.Box) {
	for place := story.Peek[*list.List](s.store, "queue.line").Front(); place != nil; place = place.Next() {
		r := story.Peek[machine.Request](place.Value, "work.request")
		boxes = append(boxes, story.Box{Text: string(r.Command.Value), Style: story.Pending})
	}
	return boxes
}

func (s *server) keys() (boxes []story.Box) {
	for _, it := range story.Peek[*machine.Machine](s.engine, "machine.Machine").Scan(kv.Range{}).Items {
		boxes = append(boxes, story.Box{Text: fmt.Sprintf("%s: %s", it.Key, it.Value), Hue: 3})
	}
	return boxes
}

// framesOn returns a box for each frame in the log, with the values that its entries put.
func framesOn(d disk.Disk) (boxes []story.Box) {
	var text strings.Builder
	_ = dump.Journal(&text, d, valueOf) // the frames before a bad one are drawn
	for line := range strings.Lines(text.String()) {
		var index int
		var value string
		if strings.Contains(line, ": a frame of") {
			boxes = append(boxes, story.Box{Hue: 1})
		} else if _, err := fmt.Sscanf(line, "    %d  %s", &index, &value); err == nil {
			last := &boxes[len(boxes)-1]
			last.Text = strings.TrimPrefix(last.Text+", "+value, ", ")
		}
	}
	return boxes
}

func valueOf(index uint64, record []byte) string {
	r, err := machine.ReadRequest(record)
	switch {
	case index == 1 || err != nil:
		return "config"
	case r.OpenSession:
		return "session"
	}
	return string(r.Command.Value)
}
