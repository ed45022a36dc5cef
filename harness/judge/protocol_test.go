package judge

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/check"
)

// The ways to spoil each kind of answer. They are arguments of the store spoils-an-answer.
const (
	statusOnly   = "status"
	newVersion   = "status etag-unquoted etag-repeated"
	knownVersion = "status etag-too-high"
	valueRead    = "status etag-too-high body"
	pageOfKeys   = "body more"
	jsonBody     = "status body"
)

type protocolRow struct{ method, path, header, spoilers string }

// protocolRows repeats the tables of stages/protocol.go, by the test that begins with them.
var protocolRows = map[string][]protocolRow{
	"hello": {
		{"GET", "/kv/seats", "", statusOnly},
		{"PUT", "/kv/seats", "", newVersion},
		{"GET", "/kv/seats", "", valueRead},
		{"PUT", "/kv/seats", `If-Match: "1"`, newVersion},
		{"PUT", "/kv/seats", `If-Match: "1"`, knownVersion},
		{"DELETE", "/kv/seats", `If-Match: "1"`, knownVersion},
		{"PUT", "/kv/seats", "If-None-Match: *", knownVersion},
		{"GET", "/kv/seats", "", valueRead},
		{"PUT", "/kv/a%20b", "If-None-Match: *", newVersion},
		{"GET", "/kv?limit=1", "", pageOfKeys},
		{"GET", "/kv?prefix=a&after=a", "", pageOfKeys},
		{"GET", "/kv?prefix=a+b", "", "body"},
		{"PUT", "/kv/a%2Bb", "", statusOnly},
		{"GET", "/kv?prefix=a%2B", "", "body"},
		{"DELETE", "/kv/a%20b", "", newVersion},
		{"DELETE", "/kv/a%20b", "", statusOnly},
		{"DELETE", "/kv/a%20b", `If-Match: "4"`, statusOnly},
		{"PUT", "/kv/a%20b", `If-Match: "4"`, knownVersion},
		{"PUT", "/kv/k%C3%A4se", "", newVersion},
		{"GET", "/kv/k%C3%A4se", "", valueRead},
		{"GET", "/kv?prefix=k%C3%A4", "", pageOfKeys},
		{"PUT", "/kv/%F0%9F%98%80", "", statusOnly},
		{"GET", "/kv?after=%EF%BD%9E", "", "body"},
		{"PUT", "/kv/%EF%BD%9E", "", statusOnly},
		{"GET", "/kv?after=z&limit=1", "", "body"},
		{"PUT", "/kv/seats", "", newVersion},
		{"GET", "/kv/seats", "", valueRead},
		{"PUT", "/kv/large", "", statusOnly},
		{"GET", "/kv/large", "", "body"},
		{"GET", "/kv?prefix=large", "", "body"},
		{"PUT", "/kv/null", "", statusOnly}, // every odd key has these five rows
		{"GET", "/kv/null", "", "body"},
		{"GET", "/kv?prefix=null", "", pageOfKeys},
		{"GET", "/kv?prefix=n&after=null", "", "more"},
		{"DELETE", "/kv/null", "", statusOnly},
	},
	"lost-reply": {
		{"POST", "/sessions", "", jsonBody},
		{"PUT", "/kv/seats", "/1'", newVersion},
		{"PUT", "/kv/seats", "/2'", newVersion},
		{"PUT", "/kv/seats", "/2'", knownVersion},
		{"PUT", "/kv/seats", "/1'", statusOnly},
		{"PUT", "/kv/seats", "nobody/1", statusOnly},
		{"GET", "/kv/seats", "", valueRead},
		{"PUT", "/kv/seats", "/3'", knownVersion},
		{"DELETE", "/kv/seats", "", newVersion},
		{"PUT", "/kv/seats", "/3'", statusOnly},
		{"PUT", "/kv/seats", "", statusOnly},
		{"DELETE", "/kv/seats", "/4'", statusOnly},
		{"DELETE", "/kv/seats", "/4'", knownVersion},
	},
	"multi-key": {
		{"POST", "/sessions", "", statusOnly},
		{"POST", "/txn", "/1'", statusOnly},
		{"POST", "/txn", "/1'", jsonBody},
		{"POST", "/txn", "/2'", statusOnly},
		{"DELETE", "/kv/erin", "", statusOnly},
		{"POST", "/txn", "/2'", statusOnly},
		{"PUT", "/kv/alice", "", "status etag-unquoted"}, // the first write of its table, so any version is new
		{"POST", "/txn", "", jsonBody},
		{"GET", "/kv/alice", "", statusOnly},
		{"GET", "/kv/bob", "", valueRead},
		{"GET", "/kv/dave", "", "etag-too-high"},
		{"POST", "/txn", "", statusOnly},
		{"GET", "/kv/carol", "", statusOnly},
		{"POST", "/txn", `"put":{"alice"`, statusOnly},
		{"POST", "/txn", `"delete":["bob"]`, statusOnly},
		{"POST", "/txn", `"put":{"carol"`, statusOnly},
		{"POST", "/txn", `"alice":0`, statusOnly},
		{"POST", "/txn", `"put":{"alice":"11","bob":"80"}`, statusOnly},
		{"POST", "/txn", "__proto__", statusOnly},
		{"GET", "/kv/null", "", "body"}, // the first of the odd keys
	},
}

func TestEveryRowOfTheProtocolRefusesASpoiltAnswer(t *testing.T) {
	t.Parallel()
	for name, rows := range protocolRows {
		q := (&options{onlyScenario: name}).tests()[0]
		for i, row := range rows {
			for spoiler := range strings.FieldsSeq(row.spoilers) {
				t.Run(fmt.Sprint(name, " ", i+1, " ", spoiler), func(t *testing.T) {
					f := runRows(t, q, fmt.Sprint(i+1), spoiler)
					require.Equal(t, check.Violation, f.Verdict, f.Reason)
					asked, _, _ := strings.Cut(f.Reason, "\n")
					assert.Contains(t, asked, strings.TrimPrefix("-X "+row.method+" ", "-X GET ")+"'http://127.0.0.1:7070"+row.path+"'")
					assert.Contains(t, asked, row.header)
				})
			}
		}
	}
}

// runRows runs q on the store that spoils an answer, and returns the finding that decides. A wrong answer ends the run
// before it needs a client, so none is started.
func runRows(t *testing.T, q placedTest, args ...string) check.Finding {
	store := stages.Store{Command: append([]string{storeProgram(t, "spoils-an-answer")}, args...), Client: []string{"false"}, Dir: t.TempDir()}
	q.Kind, q.Ending = stages.Protocol, stages.NoEnding // the fixture would send requests of its own
	return decideVerdict(q, store.NewRunner().Execute(t.Context(), q.Test, 1)).finding
}
