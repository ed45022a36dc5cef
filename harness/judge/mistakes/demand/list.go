package demand

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// ListFile is the path of the list in the repository. The file begins by explaining its form.
const ListFile = "harness/judge/mistakes/demands.txt"

// Row is a passage in the list.
type Row struct {
	Place, Text string // as in Passage
	Line        int
	Evidence    []Evidence
}

// Evidence is an indented line of the list, such as "wrong: ignores-after".
type Evidence struct {
	Kind, Words string // before and after the first colon
	Line        int
}

// ReadList reads the list. root is the root of the repository.
func ReadList(root string) (rows []Row, err error) {
	data, err := os.ReadFile(filepath.Join(root, ListFile))
	if err != nil {
		return nil, err
	}
	place := ""
	group := 0 // the first of the rows that share the next evidence
	for i, line := range strings.Split(string(data), "\n") {
		text := strings.TrimSpace(line)
		switch {
		case text == "":
			group = len(rows)
		case line[0] == '#':
		case line[0] == '[':
			place, group = strings.Trim(text, "[]"), len(rows)
		case line[0] != '\t' && line[0] != ' ':
			if group < len(rows) && rows[group].Evidence != nil {
				group = len(rows)
			}
			rows = append(rows, Row{Place: place, Text: text, Line: i + 1})
		case group == len(rows):
			return nil, fmt.Errorf("%s:%d: put this line right below the passage that it is about", ListFile, i+1)
		default:
			kind, words, _ := strings.Cut(text, ":")
			for j := group; j < len(rows); j++ {
				rows[j].Evidence = append(rows[j].Evidence, Evidence{kind, strings.TrimSpace(words), i + 1})
			}
		}
	}
	return rows, nil
}
