package twophase_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"
)

var (
	clientForm  = regexp.MustCompile(`^(bank|(get|delete) [ab] [^ =]+|put [ab] [^ =]+ [^ =]+)$`)
	requestForm = regexp.MustCompile(`^(prepare|commit|abort|forget|hold|release) [ab] [^ =]+(( primary=\S*)?( numbered)?| numbered primary=\S*)$`)
	clauseForm  = regexp.MustCompile(`^(if \S+ \d+|put \S+ \S+)$`)
)

// checkWords returns an error unless the command is well formed, so that a typo in a script is not silently ignored.
func checkWords(d *datadriven.TestData) error {
	line := d.Cmd
	for _, arg := range d.CmdArgs {
		line += " " + arg.String()
	}
	switch {
	case requestForm.MatchString(line):
		return checkClauses(d.Input)
	case !clientForm.MatchString(line):
		return fmt.Errorf("cannot read %q; the comment on TestConversations lists the commands", line)
	case d.Input != "":
		return fmt.Errorf("%q takes no further lines; put ---- and an empty line before %q", line, d.Input)
	default:
		return nil
	}
}

func checkClauses(input string) error {
	seen := map[string]bool{}
	for line := range strings.Lines(input) {
		words := strings.Fields(line)
		if !clauseForm.MatchString(strings.Join(words, " ")) {
			return fmt.Errorf("cannot read %q; a clause is “if KEY VERSION” or “put KEY VALUE”", line)
		}
		subject := words[0] + " " + words[1]
		if seen[subject] {
			return fmt.Errorf("two clauses begin with %q; remove one", subject)
		}
		seen[subject] = true
	}
	return nil
}

func TestAScriptHasNoUnusedWords(t *testing.T) {
	for _, text := range []string{
		"bank 200",
		"bank\nget b zoe",
		"put b zoe 5 if 99",
		"put b zoe=4 5",
		"get c zoe",
		"commit b T1 numberd",
		"commit b T1 numbered=false",
		"commit b T1\nput b zoe 5",
		"prepare b T1 primary=a\nput zoe 110 if 99",
		"prepare b T1 primary=a\nif zoe 1\nif zoe 2",
	} {
		line, input, _ := strings.Cut(text, "\n")
		cmd, args, err := datadriven.ParseLine(line)
		require.NoError(t, err)
		require.Error(t, checkWords(&datadriven.TestData{Cmd: cmd, CmdArgs: args, Input: input}), text)
	}
}
