package stories_test

import (
	"fmt"
	"reflect"

	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

// versions draws a store's counter, and each key with its version.
func versions(s *store.Store) func(*story.Picture) {
	return func(p *story.Picture) {
		m := story.Peek[*kv.Map](s, "m")
		var keys []story.Box
		for _, it := range m.Scan(kv.Range{}).Items {
			keys = append(keys, story.Box{Text: fmt.Sprintf("%s: %s", it.Key, it.Value), Note: fmt.Sprint("version ", it.Version), Hue: 1})
		}
		p.Lanes = []story.Lane{
			{Owner: "the store", Name: "counter", Boxes: []story.Box{{Text: fmt.Sprint(m.Applied())}}},
			{Owner: "the store", Name: "map", Boxes: keys},
		}
	}
}

// arrays draws a caller's buffer and the map's value for a key, and tells whether they are one array or two.
func arrays(s *store.Store, key string, buffer []byte) func(*story.Picture) {
	return func(p *story.Picture) {
		var stored []story.Box
		if item := reflect.ValueOf(story.Peek[any](s, "m.items")).MapIndex(reflect.ValueOf(key)); item.IsValid() {
			value := item.FieldByName("value").Bytes()
			stored = []story.Box{{Text: string(value), Note: "a copy", Hue: 1}}
			if &value[0] == &buffer[0] {
				stored[0].Note, stored[0].Hue = "the buffer itself, not a copy", 5
			}
		}
		p.Lanes = []story.Lane{
			{Owner: "Alice's program", Name: "buffer", Boxes: []story.Box{{Text: string(buffer), Hue: 5}}},
			{Owner: "the map", Name: key, Boxes: stored},
		}
	}
}
