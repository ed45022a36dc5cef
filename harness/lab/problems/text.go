package problems

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

const maxSheetBytes = 1 << 20

// otherFormats names the files that students hand in by mistake, by their first bytes.
var otherFormats = map[string]string{
	"PK\x03\x04":       "a .docx, .odt, .pages or .zip file",
	"\xd0\xcf\x11\xe0": "a Word document",
	`{\rtf`:            "rich text (.rtf)",
	"%PDF-":            "a PDF",
}

var lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\v", "\n", "\f", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n", "\ufeff", "")

// readLines returns the lines of a text file in UTF-8, UTF-16 or Windows-1252.
func readLines(file string) ([]string, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSheetBytes+1))
	if err != nil {
		return nil, err
	}
	for magic, format := range otherFormats {
		if bytes.HasPrefix(data, []byte(magic)) {
			return nil, fmt.Errorf("it is %s: save the sheet as plain text (.txt)", format)
		}
	}
	if len(data) > maxSheetBytes {
		return nil, errors.New("it is larger than 1 MiB, so it isn't a problem sheet")
	}
	text, err := decode(data)
	if err != nil || strings.ContainsRune(text, 0) {
		return nil, errors.New("it isn't plain text: save the sheet as plain text (.txt) in UTF-8")
	}
	return strings.Split(lineBreaks.Replace(text), "\n"), nil
}

// decode returns data in UTF-8. A sheet is mostly ASCII, so in UTF-16, with or without a byte order mark, zeros fill
// one half of most characters.
func decode(data []byte) (string, error) {
	var zeros [2]int
	for i, b := range data {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")) || zeros[1] > len(data)/4:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder().String(string(data))
	case bytes.HasPrefix(data, []byte("\xfe\xff")) || zeros[0] > len(data)/4:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder().String(string(data))
	}

	var text strings.Builder
	for len(data) > 0 { // one character at a time, because two editors may have written the file
		r, size := utf8.DecodeRune(data)
		if r == utf8.RuneError && size == 1 {
			r = charmap.Windows1252.DecodeByte(data[0])
		}
		text.WriteRune(r)
		data = data[size:]
	}
	return text.String(), nil
}
