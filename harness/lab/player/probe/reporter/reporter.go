// Package reporter writes the events of a program that package probe has built.
//
// A step must not import the harness, so probe builds a copy of this file into the steps' folder.
// That is why it imports nothing of ours, and spells out the fields of storyrun.Event.
package reporter

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

func write(kind, text string, site, slot int) {
	event, _ := json.Marshal(map[string]any{"Kind": kind, "Text": text, "Site": site, "Slot": slot}) // these always have a JSON form
	os.Stdout.WriteString("\x1e" + string(event) + "\n")
}

// Call reports that a function begins.
func Call(nameAndPlace string) { write("call", nameAndPlace, 0, 0) }

// Line reports that the code at site begins to run, and returns site.
func Line(site int) int {
	write("line", "", site, 0)
	return site
}

// Value reports a value that the code at site has computed, and returns it.
func Value[T any](site, slot int, value T) T {
	write("value", Format(value), site, slot)
	return value
}

// Limits on what fits next to a line of code.
const (
	maxLength = 48
	maxItems  = 4
)

// Format puts a value into a few words. It returns "" if that cannot be done.
func Format(value any) string {
	if text := format(reflect.ValueOf(value)); len(text) <= maxLength {
		return text
	}
	return ""
}

func format(v reflect.Value) string {
	isReference := v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface
	if !v.IsValid() || isReference && v.IsNil() {
		return "nil"
	}
	switch value := v.Interface().(type) {
	case error:
		return strconv.Quote(value.Error())
	case time.Duration:
		return value.Round(time.Millisecond).String()
	case fmt.Stringer:
		return value.String()
	}
	if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
		return formatBytes(v.Bytes())
	}

	switch v.Kind() {
	case reflect.String:
		return strconv.Quote(v.String())
	case reflect.Interface:
		return format(v.Elem())
	case reflect.Slice, reflect.Map:
		return formatItems(v)
	case reflect.Struct:
		return formatFields(v)
	case reflect.Pointer, reflect.Func, reflect.Chan, reflect.Array, reflect.UnsafePointer:
		return ""
	}
	return fmt.Sprint(v)
}

func formatBytes(b []byte) string {
	if len(b) > maxLength/2 || strings.ContainsFunc(string(b), func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsPrint(r) }) {
		return fmt.Sprintf("[%d bytes]", len(b))
	}
	return strconv.Quote(string(b))
}

// formatItems lists a slice or a map, or counts its items if they do not fit.
func formatItems(v reflect.Value) string {
	count := fmt.Sprintf("[%d items]", v.Len())
	if v.Len() == 1 {
		count = "[1 item]"
	}
	if v.Len() > maxItems {
		return count
	}

	var items []string
	for key, item := range v.Seq2() {
		text := format(item)
		if text == "" {
			return count
		}
		if v.Kind() == reflect.Map {
			text = format(key) + ": " + text
		}
		items = append(items, text)
	}
	if v.Kind() == reflect.Map {
		slices.Sort(items)
	}
	if list := "[" + strings.Join(items, ", ") + "]"; len(list) <= maxLength {
		return list
	}
	return count
}

// formatFields lists the fields that are not zero. It returns "" if any of those cannot be shown.
func formatFields(v reflect.Value) string {
	var fields []string
	for field, value := range v.Fields() {
		if value.IsZero() {
			continue
		}
		if !field.IsExported() || format(value) == "" {
			return ""
		}
		fields = append(fields, field.Name+": "+format(value))
	}
	return "{" + strings.Join(fields, ", ") + "}"
}
