package problems

import (
	"fmt"
	"strings"

	"zeyrho/harness/util/plain"
)

// tableIndent begins every line of a table. It tells a table from a paragraph.
const tableIndent = "    "

// table is a list of rows, with tabs between the cells.
type table []string

func (t *table) add(format string, args ...any) { *t = append(*t, fmt.Sprintf(format, args...)) }

func (t table) String() string { return tableIndent + strings.Join(plain.Align(t), "\n"+tableIndent) }

// steps returns a table of lines, each with its letter.
func steps[T any](lines []T) string {
	var t table
	for i, line := range lines {
		t.add("%s\t%v", letter(i), line)
	}
	return t.String()
}

// cells returns numbers as the cells of a row.
func cells(numbers []int) string { return strings.Join(numerals(numbers), "\t") + "\t" }
