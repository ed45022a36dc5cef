package rebalance_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"
)

// forms lists the valid commands, as regular expressions. The options are in alphabetical order here, but a
// script may give them in any order.
var forms = []string{
	`groups( WORD){0,3}`,
	`get WORD`,
	`put GROUP WORD WORD( if=\d+)?( times=[1-9]\d*)?`,
	`plan GROUP \d+( delay=WORD)?( from=(WORD)?)?( group=WORD)?`,
	`(freeze|copy|take|drop|done) GROUP \d+( delay=WORD)?`,
	`arrive WORD`,
	`finish`,
	`prepare GROUP WORD WORD WORD`,
	`commit GROUP WORD`,
	`restart GROUP`,
}

// checkWords returns an error unless the command matches one of forms, so that a typo in a script is not
// silently ignored.
func (c *conversation) checkWords(d *datadriven.TestData) error {
	words := []string{d.Cmd}
	for _, arg := range d.CmdArgs {
		words = append(words, arg.String())
	}
	line := strings.Join(words, " ")
	if d.Input != "" {
		return fmt.Errorf("%q takes no further lines; put ---- and an empty line before %q", line, d.Input)
	}

	allowed := forms
	if c.groups == nil {
		allowed = forms[:1]
	}
	options := len(words)
	for options > 1 && strings.Contains(words[options-1], "=") {
		options--
	}
	slices.Sort(words[options:])
	parts := strings.NewReplacer("WORD", `[^ =]+`, "GROUP", "("+strings.Join(c.groups, "|")+")")
	for _, form := range allowed {
		if regexp.MustCompile("^" + parts.Replace(form) + "$").MatchString(strings.Join(words, " ")) {
			return nil
		}
	}
	return fmt.Errorf("cannot read %q; here a command must match one of:\n%s", line, strings.Join(allowed, "\n"))
}

func TestAScriptHasNoUnusedWords(t *testing.T) {
	require.ErrorContains(t, new(conversation).checkWords(&datadriven.TestData{Cmd: "finish"}), "groups")

	c := conversation{groups: names[:2]}
	for _, text := range []string{
		"groups g m t x",
		"put b if=1 nina 5",
		"get b nina",
		"put b nina 5 if 99",
		"put b nina 5 times=0",
		"put c nina 5",
		"freeze b 1 from=p",
		"drop b 1 dealy=slow",
		"finish 2",
		"finish\nget nina",
		"restart a b",
	} {
		line, input, _ := strings.Cut(text, "\n")
		cmd, args, err := datadriven.ParseLine(line)
		require.NoError(t, err)
		require.Error(t, c.checkWords(&datadriven.TestData{Cmd: cmd, CmdArgs: args, Input: input}), text)
	}
}
