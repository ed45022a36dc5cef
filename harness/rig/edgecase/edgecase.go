// Package edgecase lists the keys, values and sizes that a store is likely to mangle.
//
// The judge and the simulator draw their odd data from here. The test hello tries every key and value at every
// seed, so a slip in a URL or in JSON shows at stage 01, and is not taken for a bug of a later stage.
package edgecase

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Keys returns keys that a URL, JSON, a pattern, a file format or a language's own map may mangle. A test may also
// append them to a name of its own. None has a slash, since many frameworks reject %2F.
func Keys() []string {
	return KeysUpTo(304) // more than a file's name, or a length in one byte, can hold
}

// KeysUpTo is like Keys, but its longest key has that many bytes.
func KeysUpTo(longest int) []string {
	return []string{
		"null",
		"007",
		"__proto__",
		"Größé世🐍e\u0301", // it ends in a combining accent
		"%41%25",
		`"it's" \`,
		"?a=b&c#d",
		"*[,;:|<.>%s",
		"white\t\r\x01 space ", // JSON has short escapes for only some control characters
		strings.Repeat("overlong", longest)[:longest],
		"1+1",
		"two\nlines",
	}
}

// Characters returns those characters of the keys that mean something in a URL, in JSON, in a pattern or in a
// number, or take several bytes.
func Characters() []string { return strings.Split(`%"\?#*[&:0éß世🐍`, "") }

// Binary is a value that is not UTF-8, and ends in white space.
const Binary = "caf\xe9\x00\xff\"\\ \r\n"

// Values returns values that a framework or a file format may mangle.
func Values() []string {
	return []string{
		"",
		Binary,
		everyByte(),
		"\x00\x00\x00\x00",
		"two\nlines\r\n",
		" \t",
		"null",
		`{"Index":1,"Status":409}`,
		` "<ü>"🐍\u0041`,
		"a=b+c&d=%41",
	}
}

// TextValues returns the values that a transaction can carry.
func TextValues() []string {
	return slices.DeleteFunc(Values(), func(value string) bool { return !utf8.ValidString(value) })
}

func everyByte() string {
	all := make([]byte, 256)
	for i := range all {
		all[i] = byte(i)
	}
	return string(all)
}

// Sizes of values, in bytes.
const (
	AboveSector  = 600
	AbovePage    = 5 << 10
	UsualBuffer  = 64 << 10 // many libraries read no longer line or record, unless they are told to
	AboveBuffer  = 70 << 10
	LargestValue = 1 << 20 // the protocol's limit
)
