package main

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// stage08 holds the variants of stage 08. Most have a mistake that only a fault inside an operation shows.
var stage08 = newVariants(8, map[string][]edit{
	"refuses transfers": {refusesTransfers},
	"term and vote in two files": {
		{"election.go", `replaceFile("vote", fmt.Appendln(nil, term, votedFor))`, `replaceFile("vote", fmt.Appendln(nil, votedFor))
			replaceFile("term", fmt.Appendln(nil, term))`},
		{"election.go", `data := readFile("vote")`, `data := readFile("term")`},
		{"election.go", "string(data)", `string(data)+string(readFile("vote"))`},
	},
	"no sync of the directory after a snapshot": {
		{"install.go", "", `package main

			import "os"

			func (l *Log) install(first Entry) {
				must(os.WriteFile("wal.new", toJSON(first), 0o644))
				fsync("wal.new")
				must(os.Rename("wal.new", "wal"))
				file, err := os.OpenFile("wal", os.O_WRONLY|os.O_APPEND, 0o644)
				must(err)
				l.file, l.entries = file, []Entry{first}
			}`},
		{"snapshot.go", "n.log.Replace([]Entry{args.LastIncluded})", "n.log.install(args.LastIncluded)"},
	},
	"the leader counts its copy before its sync": {
		{"replication.go", "n.log.Append(Entry{Index: index, Term: n.currentTerm, Command: cmd})", `e := Entry{Index: index, Term: n.currentTerm, Command: cmd}
			n.log.file.Write(toJSON(e))
			n.log.entries = append(n.log.entries, e)
			if len(n.peers) == 0 {
				n.log.file.Sync()
			} else {
				go n.log.file.Sync()
			}`},
	},
	"propose unlocks after its check": {
		{"replication.go", "\tindex := n.log.Last().Index + 1", "n.mu.Unlock()\nn.mu.Lock()\nindex := n.log.Last().Index + 1"},
	},
})

func TestTheDefaultSeedsFindMistakesInsideAnOperation(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes a minute: FULL=1")
	}
	t.Parallel()
	for name, story := range map[string]string{
		"term and vote in two files":                 `has already voted.*the power fails after the [a-z ]+ (vote|term|directory)`,
		"no sync of the directory after a snapshot":  `the power fails after the rename to wal and its reply`,
		"the leader counts its copy before its sync": `its disk finishes no sync for.*the power fails`,
		"propose unlocks after its check":            `held up for \S+ at replication.go:\d+, before Lock`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := stage08.store(t, name)
			seed := regexp.MustCompile(`^✗ Seed (\d+)`).FindStringSubmatch(firstVerdict(t, 8, s))
			require.NotNil(t, seed)
			_, output := simulate(t, 8, s, "-seed", seed[1])
			assert.Regexp(t, story, oneLine(output))
			t.Log(output)
		})
	}
}
