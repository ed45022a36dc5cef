package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/cli"
)

func TestTheDownloadsHelpFitsOneScreenAndLeadsToTheRest(t *testing.T) {
	help, all := printed(t, cli.Download{}), printed(t, cli.Download{}, "help-all")
	assert.Less(t, strings.Count(help, "\n"), 24)
	assert.Regexp(t, `^Build your own`, help)
	assert.NotRegexp(t, `question|promise`, help+all)
	assert.Contains(t, help, "help-all")
	for _, verb := range regexp.MustCompile(`(?m)^  ([a-z]+)`).FindAllStringSubmatch(help, -1) {
		if verb[1] != "help" {
			assert.Contains(t, all, "\n  "+verb[1])
		}
	}
}
