package problems

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/testdir"
)

// solvedSheet returns a sheet of chapter 7 with right answers.
func solvedSheet(t *testing.T, seed string) string {
	var out strings.Builder
	_, err := printSheet(&out, []string{"07", "-seed", seed})
	require.NoError(t, err)
	c, err := findChapter("7")
	require.NoError(t, err)
	tasks, _ := c.draw(seed)
	text := out.String()
	for i, number := range []string{"1", "2", "3"} {
		text = strings.Replace(text, "Answer "+number+":", "Answer "+number+": "+solutionOf(tasks[i].key), 1)
	}
	return text
}

func save(t *testing.T, text string) string {
	file := filepath.Join(t.TempDir(), "sheet.txt")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	return file
}

func encode(t *testing.T, e encoding.Encoding, text string) string {
	encoded, err := e.NewEncoder().String(text)
	require.NoError(t, err)
	return encoded
}

func readTable(t *testing.T, file string) [][]string {
	text := testdir.Text(t, file)
	require.True(t, utf8.ValidString(text))
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	return rows
}

func runMark(t *testing.T, args ...string) (int, string) {
	var out strings.Builder
	status, err := markSheets(&out, args)
	require.NoError(t, err)
	return status, strings.Join(strings.Fields(out.String()), " ")
}

// The files in testdata hold the header and the answers of one sheet per chapter. The answers are model-labelled:
// they were worked out from the text and the chapters alone.
func TestSheetsThatWereHandedOutAreStillMarked(t *testing.T) {
	for _, c := range chapters() {
		status, out := runMark(t, "testdata/"+c.name+".txt")
		assert.Equal(t, cmdline.ExitOK, status, out)
	}
}

func TestASheetSurvivesEditors(t *testing.T) {
	text := solvedSheet(t, "Zoë Smith")
	header, _, _ := strings.Cut(text, "\n\n")
	answerLines := regexp.MustCompile(`(Answer \d:).*\n`)
	blank, answers := answerLines.ReplaceAllString(text, "$1\n"), strings.Join(answerLines.FindAllString(text, -1), "")
	for name, edited := range map[string]string{
		"as it is":                 text,
		"Notepad":                  "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"upper case":               strings.ToUpper(text),
		"indented":                 strings.ReplaceAll(text, "\n", " \n\t"),
		"the line below":           strings.ReplaceAll(text, "Answer 2: ", "Answer 2:\n\n  "),
		"no reasons":               strings.NewReplacer("Why 1:", "", "Why 2:", "", "Why 3:", "").Replace(text),
		"Markdown":                 strings.ReplaceAll(text, "Answer 1:", "**Answer 1:**"),
		"CR":                       strings.ReplaceAll(text, "\n", "\r"),
		"non-breaking spaces":      strings.ReplaceAll(text, " ", "\u00a0"),
		"UTF-16":                   encode(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), text),
		"UTF-16, big end first":    encode(t, unicode.UTF16(unicode.BigEndian, unicode.UseBOM), text),
		"Windows-1252":             encode(t, charmap.Windows1252, strings.Replace(solvedSheet(t, "alice"), "Why 1:", "Why 1: it’s “older”", 1)),
		"two encodings":            text + "\x93older\x94",
		"quoted in a mail":         strings.ReplaceAll(header+"\n"+answers, "\n", "\n> "),
		"answers below":            blank + answers,
		"answers above":            answers + blank,
		"answers after the header": strings.Replace(blank, "Keep", answers+"Keep", 1),
		"answers twice":            text + "\nAnswers:\n" + answers,
		"headings of one's own":    blank + strings.ReplaceAll(answers, "Answer 2", "Problem 2\nAnswer 2"),
		"a rule below":             blank + strings.ReplaceAll(answers, ": ", ":\n") + "--------------------\nZoë",
		"no colons":                blank + strings.ReplaceAll(answers, ":", "."),
		"no spaces":                blank + strings.NewReplacer("Answer ", "answer", ": ", ":").Replace(answers),
		"bullets":                  strings.Replace(text, ": n", ":\n- n", 1),
		"a name on top":            "Zoë Smith, group 4\n" + text,
	} {
		status, out := runMark(t, save(t, edited))
		assert.Equal(t, cmdline.ExitOK, status, "%s: %s", name, out)
	}
}

func TestAWrongAnswerIsToldWhatIsWrongAndWhereToRead(t *testing.T) {
	text := solvedSheet(t, "alice")
	head, _, _ := strings.Cut(text, "Keep")
	status, out := runMark(t, save(t, head+"Answer 1: n1 n2 n3 n4 n5 n6 n7\nAnswer 2: 1 2\n"))
	assert.Equal(t, cmdline.ExitViolation, status)
	assert.Regexp(t, `0 of 3 right ✗ 1\. Elect from seven logs wrong: your answer includes something that it shouldn't\. See "[^"]+" in docs/\S+ `+
		`\? 2\. Advance commitIndex unreadable: the problem asks for 4 answers, and you gave 2 \? 3\. Be the follower unanswered: `, out)

	_, out = runMark(t, save(t, head+"Answer 1: the second\n"))
	assert.Contains(t, out, `"second" is not a possible answer: use n1, n2,`)
}

func TestAFileThatIsNoSheetGetsNoMark(t *testing.T) {
	text := solvedSheet(t, "alice")
	for want, file := range map[string]string{
		`no line "Chapter: …"`:      save(t, ""),
		"fingerprint doesn't match": save(t, strings.Replace(text, "alice", "bob", 1)),
		"there is no chapter":       save(t, strings.Replace(text, "Chapter: 7", "Chapter: 9", 1)),
		"two lines begin":           save(t, text+solvedSheet(t, "bob")),
		"isn't plain text":          save(t, "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR"),
		".docx":                     save(t, "PK\x03\x04"+strings.Repeat("x", maxSheetBytes)),
		"a PDF":                     save(t, "%PDF-1.4\n"+text),
		"rich text":                 save(t, `{\rtf1 `+text),
		"larger than 1 MiB":         save(t, text+strings.Repeat("x", maxSheetBytes)),
		"without a byte order mark": save(t, encode(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), text)),
		"\"Seed: Zo\ufffd\" has a character in another encoding": save(t, encode(t, charmap.Windows1252, solvedSheet(t, "Zoë"))),
		"the line \"Answer\ufffd2":                               save(t, strings.Replace(text, "Answer 2", "Answer\xa02", 1)),
		"answer 2 has a character":                               save(t, strings.Replace(text, "Answer 2:", "Answer 2:\n1\x963", 1)),
		"no such file":                                           "missing.txt",
	} {
		status, out := runMark(t, file, save(t, text))
		assert.Equal(t, cmdline.ExitUsage, status, want)
		assert.Contains(t, out, want)
		assert.Contains(t, out, "3 of 3 right", "the next sheet is still marked")
	}
}

func TestAClassBecomesATableOfText(t *testing.T) {
	first := save(t, strings.Replace(solvedSheet(t, "=alice"), "Why 1:", "Why 1: =1+1, \"so\"\nProblem 2. too", 1))
	table := filepath.Join(t.TempDir(), "marks.csv")
	runMark(t, first, "-csv", table, save(t, solvedSheet(t, "=Alice")), save(t, "hello"))
	rows := readTable(t, table)
	require.Len(t, rows, 4)
	assert.Equal(t, []string{first, "7", "'=alice", "3", right, right, right, `'=1+1, "so" Problem 2. too`, "", "", ""}, rows[1][:11])
	assert.Equal(t, "it has the same problems as "+first, rows[2][10])
	assert.Empty(t, rows[3][3], "a file that was not marked has no points, not 0")
}

func TestTheTableEndsWithWhatWasTyped(t *testing.T) {
	head, _, _ := strings.Cut(solvedSheet(t, "alice"), "Keep")
	table := filepath.Join(t.TempDir(), "marks.csv")
	runMark(t, "-csv", table, save(t, head+"Answer 1: 1-3\nAnswer 2: =7, “8”\n1 7\nAnswer 3: B 1\nAnswer 3: C 1\n"), save(t, head+"Answer 2: 7 8 1 7"))
	rows := readTable(t, table)
	assert.Equal(t, []string{"note", "answer 1", "answer 2", "answer 3"}, rows[0][10:])
	assert.Equal(t, []string{"'1-3", "'=7, “8” 1 7", "B 1 | C 1"}, rows[1][11:])
	assert.Equal(t, []string{"", "7 8 1 7", ""}, rows[2][11:])
}

func TestTheKeyHasEachProblemAndAnAnswerThatIsMarkedRight(t *testing.T) {
	for _, c := range chapters() {
		blank := sheetText(c, "alice")
		table := filepath.Join(t.TempDir(), "marks.csv")
		_, out := runMark(t, "-key", "-csv", table, save(t, blank), save(t, "no sheet"))
		rows := readTable(t, table)
		assert.Equal(t, []string{"problem 1", "key 1", "problem 2", "key 2", "problem 3", "key 3"}, rows[0][14:])
		assert.Equal(t, make([]string, 6), rows[2][14:])

		filled := blank
		for i := range 3 {
			problem, answer := rows[1][14+2*i], strings.TrimPrefix(rows[1][15+2*i], "'")
			assert.Contains(t, blank, "---\n\n"+problem+"\n\nAnswer")
			assert.Contains(t, out, strings.Join(strings.Fields(problem), " ")+" Key: "+answer)
			filled += fmt.Sprintf("Answer %d: %s\n", i+1, answer)
		}
		status, out := runMark(t, save(t, filled))
		assert.Equal(t, cmdline.ExitOK, status, out)
		assert.NotContains(t, out, "Key:", "only -key shows it")
	}
}

func TestAWrongOrderIsToldWhatItEndsWith(t *testing.T) {
	c, err := findChapter("1")
	require.NoError(t, err)
	sheet := sheetText(c, "alice")
	total := 0 // if the clients take turns, no update is lost
	for _, m := range regexp.MustCompile(`(?:The key sold holds|read \+) (\d+)`).FindAllStringSubmatch(sheet, -1) {
		n, err := strconv.Atoi(m[1])
		require.NoError(t, err)
		total += n
	}
	_, out := runMark(t, save(t, sheet+"Answer 2: A1 A2 B1 B2 C1 C2 D1 D2 E1 E2\n"))
	assert.Contains(t, out, fmt.Sprintf("wrong: after your order, sold holds %d, not", total))
}

func TestTwoDifferentAnswersCostOnlyTheirProblem(t *testing.T) {
	status, out := runMark(t, save(t, solvedSheet(t, "alice")+"Answer 1: n1\nAnswer 2: ?\n"))
	assert.Equal(t, cmdline.ExitViolation, status)
	assert.Regexp(t, `2 of 3 right \? 1.* unreadable: two lines begin with "Answer 1:"`, out)
}

func TestAFolderStandsForItsSheets(t *testing.T) {
	class := t.TempDir()
	table := filepath.Join(class, "marks.csv")
	_, err := markSheets(&strings.Builder{}, []string{"-csv", table, class})
	require.ErrorContains(t, err, "has no sheets")

	require.NoError(t, os.CopyFS(class, fstest.MapFS{
		"alice.txt":     {Data: []byte(solvedSheet(t, "alice"))},
		"alice.txt~":    {},
		".DS_Store":     {},
		"bob/sheet.txt": {Data: []byte(solvedSheet(t, "bob"))},
		"carol.docx":    {Data: []byte("PK\x03\x04")},
	}))
	for range 2 { // the second time, the table is in the folder
		status, _ := runMark(t, "-csv", table, class)
		assert.Equal(t, cmdline.ExitUsage, status)
		var got []string
		for _, row := range readTable(t, table)[1:] {
			got = append(got, filepath.ToSlash(strings.TrimPrefix(row[0], class))+" "+row[3])
		}
		assert.Equal(t, []string{"/alice.txt 3", "/bob/sheet.txt 3", "/carol.docx "}, got)
	}
}

func TestTheTableNeverReplacesASheet(t *testing.T) {
	text := solvedSheet(t, "alice")
	file := save(t, text)
	_, err := markSheets(&strings.Builder{}, []string{"-csv", file, save(t, text)})
	require.ErrorContains(t, err, "must end in .csv")
	assert.Equal(t, text, testdir.Text(t, file))
}

func TestAByteOrderMarkNeedsATable(t *testing.T) {
	status, err := markSheets(&strings.Builder{}, []string{"-bom", save(t, "a sheet")})
	require.ErrorContains(t, err, "name one")
	assert.Equal(t, cmdline.ExitUsage, status)
}

func TestABadCommandLinePrintsNoSheet(t *testing.T) {
	for _, args := range [][]string{{}, {"9"}, {"7", "8"}, {"-seed", " ", "7"}, {"-seed", "a\x1bb", "7"}, {"-seed", strings.Repeat("x", 65), "7"}} {
		var out strings.Builder
		status, err := printSheet(&out, args)
		assert.Error(t, err, args)
		assert.Equal(t, cmdline.ExitUsage, status)
		assert.Empty(t, out.String())
	}
}
