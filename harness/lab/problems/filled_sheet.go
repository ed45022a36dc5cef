package problems

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/plain"
)

var (
	headerLine = regexp.MustCompile(`(?i)^[*# ]*(chapter|seed|fingerprint)[* ]*:\**(.*)$`)
	answerLine = regexp.MustCompile(`(?i)^[-*#_ ]*(answer|why) ?#?([1-3])[*_ ]*(?:[:：=)]|[-–.](?: |$)|$)[*_]*(.*)$`)

	// boundary matches a line that is no part of an answer or a reason, and ends it.
	boundary    = regexp.MustCompile("(?i)^([-=_*`]{3,}|[*# ]*(problem [1-3]|answers)[.:* ]*|keep the three lines above.*)$")
	headingLine = regexp.MustCompile(`(?i)^[*# ]*problem [1-3]\. `)

	// decisiveLine matches the beginning of a line that decides the mark, even if a character in it is lost.
	decisiveLine = regexp.MustCompile(`(?i)^\W*((chapter|seed|fingerprint)\W*:|answer\W*[1-3])`)
)

// filledSheet holds what follows each occurrence of a field, by the field's name in lower case.
// An answer or a reason keeps its line breaks.
type filledSheet map[string][]string

// texts returns the different texts that a field was given. An empty line, or one that was copied, doesn't count.
func (s filledSheet) texts(name string) (texts []string) {
	seen := map[string]bool{"": true}
	for _, text := range s[name] {
		if id := strings.ToLower(plain.OneLine(text)); !seen[id] {
			seen[id] = true
			texts = append(texts, text)
		}
	}
	return texts
}

// field returns all texts of a field, on one line.
func (s filledSheet) field(name string) string {
	return plain.OneLine(strings.Join(s.texts(name), " | "))
}

// readSheet returns the fields of a sheet. An answer or a reason may go on in later lines.
func readSheet(file string) (filledSheet, error) {
	lines, err := readLines(file)
	if err != nil {
		return nil, err
	}
	for i, line := range lines {
		lines[i] = strings.TrimLeft(plain.OneLine(line), "> ") // a mail quotes with >
	}
	fields := filledSheet{}
	for i, line := range lines {
		if decisiveLine.MatchString(line) && strings.Contains(line, lost) {
			return nil, lostIn(fmt.Sprintf("the line %.40q", line))
		}
		if match := headerLine.FindStringSubmatch(line); match != nil {
			name := strings.ToLower(match[1])
			fields[name] = append(fields[name], match[2])
		} else if match := answerLine.FindStringSubmatch(line); match != nil {
			name := strings.ToLower(match[1]) + " " + match[2]
			fields[name] = append(fields[name], match[3]+"\n"+furtherLines(lines[i+1:]))
		}
	}
	for _, name := range []string{"answer 1", "answer 2", "answer 3"} {
		if strings.Contains(fields.field(name), lost) {
			return nil, lostIn(name)
		}
	}
	for _, name := range []string{"Chapter", "Seed", "Fingerprint"} {
		switch n := len(fields.texts(strings.ToLower(name))); {
		case n == 0:
			return nil, fmt.Errorf("it has no line %q: a sheet must keep its first three lines", name+": …")
		case n > 1:
			return nil, fmt.Errorf("two lines begin with %q: keep one, and one sheet in a file", name+":")
		}
	}
	return fields, nil
}

// lostIn returns the error for a sheet that cannot be marked without guessing a character.
func lostIn(place string) error {
	return fmt.Errorf("%s has a character in another encoding, such as Windows-1252; save it as UTF-8", place)
}

// furtherLines returns the lines up to the next field or heading.
func furtherLines(lines []string) string {
	if n := slices.IndexFunc(lines, endsField); n >= 0 {
		lines = lines[:n]
	}
	return strings.Join(lines, "\n")
}

func endsField(line string) bool {
	if headerLine.MatchString(line) || answerLine.MatchString(line) || boundary.MatchString(line) {
		return true
	}
	if !headingLine.MatchString(line) {
		return false
	}
	for _, c := range chapters() {
		for _, p := range c.problems {
			if strings.Contains(strings.ToLower(line), strings.ToLower(p.title)) {
				return true
			}
		}
	}
	return false
}
