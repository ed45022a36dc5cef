package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAPageGetsTheDownloadsCommands(t *testing.T) {
	for clone, download := range map[string]string{
		"make judge-4 ONLY=kill":                                  "./zeyrho judge-4 ONLY=kill",
		"`make doctor`, `make play`":                              "`./zeyrho doctor`, `./zeyrho play -open`",
		"make mark SHEET=a":                                       "./zeyrho mark SHEET=a",
		"make scratch IN=python FROM=4":                           "./zeyrho new python FROM=4",
		"make run-shards MINE=solutions/from-scratch/shards":      "./zeyrho run-shards MINE=small-store/shards",
		"go run ./harness try -- python3 ../mine/main.py":         "./zeyrho try -- python3 main.py",
		"go run ./harness try -in ../mine -- sh start.sh":         "./zeyrho try -in . -- sh start.sh",
		"go run ./steps/04-journal -batch 1":                      "./zeyrho run 4 -batch 1",
		"PORT=7070 go run -C ../mine .":                           "PORT=7070 sh start.sh",
		"go run ./solutions/from-scratch/04":                      "python3 small-store/04/main.py",
		`["$ make scratch", "or: ./zeyrho new python"]`:           `["$ ./zeyrho new python"]`,
		"```console\n$ cp a b\n$ go test -C ../mine\nPASS\n```\n": "*(This run of Go's unit tests needs a clone, so it is left out.)*\n",

		"<!-- Clone -->make doctor<!-- /Clone --> make doctor": "make doctor ./zeyrho doctor",
	} {
		for _, name := range []string{"stuck.md", "from-scratch/04-log.md", "projector.html", "workshop-sheet-transactions.html", "source/steps/01-map/README.md.md"} {
			assert.Equal(t, download, respell(name, clone), name)
		}
		assert.Equal(t, clone, respell("source/Makefile.md", clone))
	}
}

func TestWhatTheDownloadCannotDoStaysAsItIs(t *testing.T) {
	for _, command := range []string{
		"make sim-4", "make step-4", "make scratch FROM=4", "make players wait",
		"go run ./harness matrix", "go run ./steps/08-transactions/shards/hashing\n",
	} {
		assert.Equal(t, command, respell("a.md", command))
	}
}
