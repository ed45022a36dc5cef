package mvcc

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"unicode/utf8"
)

// Value is the value of a key. In JSON it is a string or, if it is not text, {"base64": "..."}.
type Value []byte

// MarshalJSON implements json.Marshaler.
func (v Value) MarshalJSON() ([]byte, error) {
	if len(v)+v.escapes() > v.sizeAsBase64() { // a JSON string would certainly be longer than base64, so don't build one
		return v.asBase64(), nil
	}

	text, err := json.Marshal(string(v))
	compact := len(text) <= v.sizeAsBase64() // a string full of escapes is longer than base64
	if utf8.Valid(v) && compact {
		return text, err
	}
	return v.asBase64(), nil
}

// escapes returns how many bytes of v must be escaped in a JSON string.
func (v Value) escapes() (n int) {
	for _, c := range v {
		if c < ' ' || c == '\\' || c == '"' {
			n++
		}
	}
	return n
}

// sizeAsBase64 returns roughly how many bytes v takes in the JSON form {"base64": "..."}.
func (v Value) sizeAsBase64() int { return len(v)*4/3 + 16 }

func (v Value) asBase64() []byte {
	b := append(make([]byte, 0, v.sizeAsBase64()), `{"base64":"`...)
	b = base64.StdEncoding.AppendEncode(b, v)
	return append(b, `"}`...)
}

// UnmarshalJSON implements json.Unmarshaler. It has a fast path for the two usual forms: a string without
// escapes, and base64 exactly as MarshalJSON writes it. Anything else goes through json.Unmarshal.
func (v *Value) UnmarshalJSON(b []byte) error {
	if text, ok := between(b, `"`, `"`); ok && utf8.Valid(text) {
		*v = bytes.Clone(text)
		return nil
	}
	if text, ok := between(b, `{"base64":"`, `"}`); ok {
		value, err := base64.StdEncoding.AppendDecode([]byte{}, text)
		if err == nil {
			*v = value
			return nil
		}
	}

	if bytes.HasPrefix(b, []byte(`"`)) {
		return v.unmarshalString(b)
	}
	return v.unmarshalObject(b)
}

// unmarshalString sets v from the JSON string in b, which may contain escapes.
func (v *Value) unmarshalString(b []byte) error {
	var text string
	if err := json.Unmarshal(b, &text); err != nil {
		return err
	}
	*v = Value(text)
	return nil
}

// unmarshalObject reads {"base64": "..."}, with any spacing or escapes.
func (v *Value) unmarshalObject(b []byte) error {
	var members map[string][]byte // decode into a map, because json matches struct fields case-insensitively and would also accept "Base64"
	err := json.Unmarshal(b, &members)
	value, found := members["base64"]
	if err != nil || !found || len(members) != 1 {
		return fmt.Errorf(`the value %.40s is neither a string nor {"base64": "..."}`, b)
	}
	*v = value
	return nil
}

// between returns the part of b between prefix and suffix. It reports false if either is missing, or if that part
// contains a JSON escape.
func between(b []byte, prefix, suffix string) (text []byte, ok bool) {
	text, opened := bytes.CutPrefix(b, []byte(prefix))
	text, closed := bytes.CutSuffix(text, []byte(suffix))
	return text, opened && closed && bytes.IndexByte(text, '\\') < 0
}
