package problems

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"zeyrho/steps/support/saved"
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

// lost stands for characters in an encoding that is not read, such as Windows-1252.
const lost = "\ufffd"

// readLines returns the lines of a text file.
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
	text, err := saved.Decode(data)
	if err != nil {
		return nil, err
	}
	if bytes.ContainsRune(text, 0) {
		return nil, errors.New("it isn't plain text, or is UTF-16 without a byte order mark: save the sheet as plain text (.txt) in UTF-8")
	}
	return strings.Split(lineBreaks.Replace(strings.ToValidUTF8(string(text), lost)), "\n"), nil
}
