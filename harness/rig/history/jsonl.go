package history

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"

	"zeyrho/steps/support/saved"
)

// Every line on disk is a JSON object with a "type": header, op or event.
type (
	headerLine struct {
		Type string `json:"type"`
		*Header
	}
	eventLine struct {
		Type string `json:"type"`
		*Event
	}
	// opLine overrides the fields of Op that may hold arbitrary bytes.
	opLine struct {
		Type string `json:"type"`
		Op
		Key   text `json:"key"`
		Value text `json:"value,omitempty"`
		After text `json:"after,omitempty"`
		Error text `json:"error,omitempty"`
	}
	itemLine struct {
		Key     text   `json:"key"`
		Value   text   `json:"value"`
		Version uint64 `json:"version"`
		Deleted bool   `json:"deleted,omitempty"`
	}
)

// text is a JSON string, or, when it is not UTF-8, {"base64": "…"}: values are
// bytes, and JSON would silently change them.
type text string

func (t text) MarshalJSON() ([]byte, error) {
	if utf8.ValidString(string(t)) {
		return json.Marshal(string(t))
	}
	return json.Marshal(map[string][]byte{"base64": []byte(t)})
}

func (t *text) UnmarshalJSON(b []byte) error {
	if len(b) > 0 && b[0] == '"' {
		return json.Unmarshal(b, (*string)(t))
	}
	var wrapped struct {
		Base64 *[]byte `json:"base64"`
	}
	if err := strict(b, &wrapped); err != nil {
		return err
	}
	if wrapped.Base64 == nil {
		return errors.New(`neither a string nor {"base64": …}`)
	}
	*t = text(*wrapped.Base64)
	return nil
}

// Write writes h as JSON lines: the header, then operations and events in the
// order in which they began.
func Write(w io.Writer, h History) error {
	type line struct {
		at int64
		v  any
	}
	lines := []line{{-1, headerLine{"header", &h.Header}}}
	for _, e := range h.Events {
		lines = append(lines, line{e.At, eventLine{"event", &e}})
	}
	for _, op := range h.Ops {
		lines = append(lines, line{op.Call, opLine{"op", op, text(op.Key), text(op.Value), text(op.After), text(op.Error)}})
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	out := bufio.NewWriter(w)
	enc := json.NewEncoder(out)
	enc.SetEscapeHTML(false)
	for _, l := range lines {
		if err := enc.Encode(l.v); err != nil {
			return fmt.Errorf("write history: %w", err)
		}
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("write history: %w", err)
	}
	return nil
}

// Read reads what Write wrote, even if an editor has saved it since. Otherwise it is strict: an
// unknown type or field, a missing header or a broken line is an error that names the line. Whether
// the history makes sense is for Validate to say.
func Read(r io.Reader) (History, error) {
	file, err := io.ReadAll(r)
	if err == nil {
		file, err = saved.Text(file)
	}
	if err != nil {
		return History{}, fmt.Errorf("read history: %w", err)
	}
	if len(file) == 0 {
		return History{}, errors.New("read history: it is empty")
	}

	var h History
	n := 0
	for line := range bytes.Lines(file) {
		n++
		if err := h.readLine(n, saved.Line(line)); err != nil {
			return History{}, fmt.Errorf("read history: line %d: %w", n, err)
		}
	}
	return h, nil
}

func (h *History) readLine(n int, b []byte) error {
	var t struct {
		Type string `json:"type"`
	}
	if err := json.Unmarshal(b, &t); err != nil {
		return err
	}
	if (n == 1) != (t.Type == "header") {
		return fmt.Errorf("type %q: the header, and nothing else, is the first line", t.Type)
	}
	switch t.Type {
	case "header":
		return strict(b, &headerLine{Header: &h.Header})
	case "op":
		var l opLine
		err := strict(b, &l)
		l.Op.Key, l.Op.Value, l.Op.After, l.Op.Error = string(l.Key), string(l.Value), string(l.After), string(l.Error)
		h.Ops = append(h.Ops, l.Op)
		return err
	case "event":
		h.Events = append(h.Events, Event{})
		return strict(b, &eventLine{Event: &h.Events[len(h.Events)-1]})
	}
	return fmt.Errorf("type %q: neither header, op nor event", t.Type)
}

// MarshalJSON allows keys and values to hold arbitrary bytes.
func (it Item) MarshalJSON() ([]byte, error) {
	return json.Marshal(itemLine{text(it.Key), text(it.Value), it.Version, it.Deleted})
}

// UnmarshalJSON reads what MarshalJSON wrote.
func (it *Item) UnmarshalJSON(b []byte) error {
	var l itemLine
	err := strict(b, &l)
	*it = Item{string(l.Key), string(l.Value), l.Version, l.Deleted}
	return err
}

// strict decodes b, which is known to be one JSON value, and refuses an unknown field.
func strict(b []byte, v any) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	return dec.Decode(v)
}
