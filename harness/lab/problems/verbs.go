package problems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/spreadsheet"
	"zeyrho/steps/support/saved"
)

// Print is the verb that prints a sheet.
func Print(_ context.Context, args []string) (int, error) { return printSheet(os.Stdout, args) }

// Mark is the verb that marks sheets.
func Mark(_ context.Context, args []string) (int, error) { return markSheets(os.Stdout, args) }

func printSheet(out io.Writer, args []string) (int, error) {
	set := cmdline.Flags("problems CHAPTER", `Prints a sheet with the three problems of a chapter: 1 to 8, members, sharding
or two-phase-commit. Each seed gives different numbers. Save the sheet, write your
answers into it, and have it marked:

  go run ./harness problems -seed alice 7 > sheet.txt
  go run ./harness mark sheet.txt`)
	seedFlag := set.String("seed", "1", "a `name` or number; upper and lower case count as the same")
	names, err := cmdline.ParseOperands(set, args)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if len(names) != 1 {
		return cmdline.ExitUsage, errors.New("name one chapter: 1 to 8, members, sharding or two-phase-commit")
	}
	c, err := findChapter(names[0])
	if err != nil {
		return cmdline.ExitUsage, err
	}
	seed, err := cleanSeed(*seedFlag)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	_, err = io.WriteString(out, sheetText(c, seed))
	return cmdline.ExitOK, err
}

func markSheets(out io.Writer, args []string) (int, error) {
	set := cmdline.Flags("mark SHEET…", `Marks sheets of problems. A SHEET is a file, or a folder of them. The marker
says which answers are right. Only with -key does it give the right answers.
The exit status is 0 if all are right, 1 if some aren't, and 3 if a file could
not be marked. To get a sheet: go run ./harness problems -h`)
	csvFile := set.String("csv", "", "also write a row for each sheet to this `file`, whose name must end in .csv")
	withBOM := set.Bool("bom", false, "begin the CSV with a byte order mark, so that Excel reads it as UTF-8")
	withKey := set.Bool("key", false, "for a teacher: add each problem and a right answer to the report and the CSV")
	files, err := cmdline.ParseOperands(set, args)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if len(files) == 0 {
		return cmdline.ExitUsage, errors.New("which sheet? Name its file, or a folder of sheets; see -h")
	}
	if err := cmp.Or(spreadsheet.CheckName(*csvFile), spreadsheet.CheckBOM(*csvFile, *withBOM)); err != nil {
		return cmdline.ExitUsage, err
	}
	var class []submission
	for _, file := range files {
		found := submissionsAt(file, *csvFile)
		if len(found) == 0 {
			return cmdline.ExitUsage, fmt.Errorf("the folder %q has no sheets", file)
		}
		class = append(class, found...)
	}
	sheets := markAll(class)
	status := cmdline.ExitOK
	firstWith := map[string]string{} // the first file for each chapter and seed
	for i := range sheets {
		m := &sheets[i]
		id := m.chapter.name + "/" + strings.ToLower(m.seed)
		switch {
		case m.answers == nil:
			status = cmdline.ExitUsage
		case firstWith[id] != "":
			m.note = "it has the same problems as " + firstWith[id]
		default:
			firstWith[id] = m.file
		}
		if m.points() < len(m.answers) {
			status = max(status, cmdline.ExitViolation)
		}
		m.print(out, *withKey)
	}
	if *csvFile == "" {
		return status, nil
	}
	text := csvText(sheets, *withKey)
	if *withBOM {
		text = saved.Mark + text
	}
	return status, cmdline.WriteAndAnnounce(*csvFile, cmdline.Text(text))
}
