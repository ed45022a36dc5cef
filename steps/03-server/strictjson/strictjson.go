// Package strictjson answers: where is the mistake in this JSON?
//
// Package json skips a misspelt field, keeps the last of two with one name, and words its errors
// for Go programmers. Here each of those is an error that names the line and the field. What an
// editor adds is forgiven: see package saved.
package strictjson

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"zeyrho/steps/01-map/saved"
)

// Unmarshal reads the JSON that a person has saved or sent into v, which must be a pointer.
func Unmarshal(text []byte, v any) error {
	text, err := saved.Unmarked(text)
	if err != nil {
		return err
	}
	if err := Check(text, v); err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}

// Check returns the first reason why text does not fit v, or nil. It does not change v. If text has
// several lines, the error names the line.
func Check(text []byte, v any) error {
	c := checker{text: text, in: json.NewDecoder(bytes.NewReader(text))}
	if err := c.syntax(); err != nil {
		return err
	}
	return c.value(reflect.TypeOf(v), "")
}

// checker walks through a text and a Go type side by side.
type checker struct {
	text []byte
	in   *json.Decoder
}

const space = " \t\r\n"

// syntax checks that the text is exactly one JSON value. After that, c.in cannot fail.
func (c *checker) syntax() error {
	in := json.NewDecoder(bytes.NewReader(c.text))
	err := in.Decode(new(json.RawMessage))
	if wrong, ok := errors.AsType[*json.SyntaxError](err); ok {
		return c.mistake(max(int(wrong.Offset)-1, 0), "", "it is not JSON: %v", wrong)
	}
	if errors.Is(err, io.EOF) {
		return errors.New("it is empty")
	}
	if err != nil {
		return c.mistake(len(bytes.TrimRight(c.text, space)), "", "it ends too early; was it cut short?")
	}

	rest := bytes.TrimLeft(c.text[in.InputOffset():], space)
	if len(rest) > 0 {
		return c.mistake(len(c.text)-len(rest), "", "something follows the end of the JSON: %.20q", bytes.TrimRight(rest, space))
	}
	return nil
}

// next returns the offset of the next name or value.
func (c *checker) next() int {
	rest := bytes.TrimLeft(c.text[c.in.InputOffset():], space+",:")
	return len(c.text) - len(rest)
}

// value checks the next value against t. Its path is like "faults[2].node".
func (c *checker) value(t reflect.Type, path string) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	first := c.text[c.next()]
	switch {
	case readsItself(t):
	case first == '{' && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map):
		return c.object(t, path)
	case first == '[' && t.Kind() == reflect.Slice:
		return c.array(t, path)
	}
	return c.leaf(t, path)
}

// object checks an object against a struct or a map.
func (c *checker) object(t reflect.Type, path string) error {
	_, _ = c.in.Token() // the opening brace
	seen := map[string]bool{}
	for c.in.More() {
		at := c.next()
		token, _ := c.in.Token()
		name, _ := token.(string)
		if seen[name] {
			return c.mistake(at, path, "it names %.60q twice", name)
		}
		seen[name] = true

		inner, err := member(t, name)
		if err != nil {
			return c.mistake(at, path, "%v", err)
		}
		if err := c.value(inner, strings.TrimPrefix(path+"."+name, ".")); err != nil {
			return err
		}
	}
	_, err := c.in.Token()
	return err
}

func (c *checker) array(t reflect.Type, path string) error {
	_, _ = c.in.Token() // the opening bracket
	for i := 0; c.in.More(); i++ {
		if err := c.value(t.Elem(), fmt.Sprintf("%s[%d]", path, i)); err != nil {
			return err
		}
	}
	_, err := c.in.Token()
	return err
}

// leaf checks a value by decoding it.
func (c *checker) leaf(t reflect.Type, path string) error {
	at := c.next()
	var text json.RawMessage
	if err := c.in.Decode(&text); err != nil {
		return err
	}

	err := json.Unmarshal(text, reflect.New(t).Interface())
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		found := strings.Join(strings.Fields(string(text)), " ")
		return c.mistake(at, path, "it must be %s, not %.40s", describe(wrong.Type), found)
	}
	if err != nil {
		return c.mistake(at, path, "%v", err)
	}
	return nil
}

// mistake returns an error that says where it is: at an offset of the text, and at a path.
func (c *checker) mistake(offset int, path, format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	if path != "" {
		err = fmt.Errorf("%s: %w", path, err)
	}
	if bytes.Contains(bytes.TrimRight(c.text, space), []byte("\n")) {
		line := 1 + bytes.Count(c.text[:offset], []byte("\n"))
		err = fmt.Errorf("line %d: %w", line, err)
	}
	return err
}

// member returns the type that a struct or a map holds under a name in JSON.
func member(t reflect.Type, name string) (reflect.Type, error) {
	if t.Kind() == reflect.Map {
		return t.Elem(), nil
	}
	fields := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(t) {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		embedded := f.Anonymous && tag == ""
		if f.IsExported() && !embedded && tag != "-" {
			fields[cmp.Or(tag, f.Name)] = f.Type
		}
	}
	if fields[name] == nil {
		return nil, fmt.Errorf("unknown field %.60q; the fields are %s", name, strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
	}
	return fields[name], nil
}

// readsItself reports whether t has its own form in JSON.
func readsItself(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) || readsText(t)
}

func readsText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// describe names the JSON that fits t.
func describe(t reflect.Type) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	zero := reflect.Zero(t)
	switch {
	case t.Kind() == reflect.String || readsText(t):
		return "a string"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case zero.CanInt():
		return "a whole number"
	case zero.CanUint():
		return fmt.Sprintf("a whole number from 0 to %d", ^uint64(0)>>(64-t.Bits()))
	case zero.CanFloat():
		return "a number"
	case t.Kind() == reflect.Slice || t.Kind() == reflect.Array:
		return "an array"
	}
	return "an object"
}
