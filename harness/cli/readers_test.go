package cli

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/matrix/engines/crash"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/zoo"
	"zeyrho/steps/01-map/store"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

// editors holds the ways in which a text gets saved. None of them may change what is read.
var editors = map[string]func(string) string{
	"a byte order mark":  func(s string) string { return saved.Mark + s },
	"CRLF":               func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
	"no last newline":    func(s string) string { return strings.TrimSuffix(s, "\n") },
	"blank lines at end": func(s string) string { return s + "\n \t\n\n" },
	"all at once":        func(s string) string { return saved.Mark + strings.ReplaceAll(s+"\n ", "\n", "\r\n") },
}

// reader is something that reads what a person has saved or sent.
type reader struct {
	text  string
	read  func(t *testing.T, text string) (any, error)
	field string // a field in text that is not a number, with its quotes; "" if text is not JSON
}

var readers = map[string]reader{
	"a script": {
		text: "put a \"1\\r\\n\"\nget a\n",
		read: func(t *testing.T, text string) (any, error) {
			var out strings.Builder
			if (shell.Shell{Store: store.Open(), In: strings.NewReader(text), Out: &out}).Run(t.Context()) != 0 {
				return nil, errors.New(out.String())
			}
			return out.String(), nil
		},
	},
	"a cluster's plan": {
		text:  "{\n\"column\": \"05\", \"nodes\": 3, \"acks\": 2,\n\"work\": {\"clients\": 1, \"keys\": 1, \"rate\": 1}\n}\n",
		read:  func(_ *testing.T, text string) (any, error) { return clustersim.ReadPlan([]byte(text)) },
		field: `"column"`,
	},
	"a plan of step 04": {
		text:  journalPlan,
		read:  func(_ *testing.T, text string) (any, error) { return crash.ReadPlan([]byte(text)) },
		field: `"sync"`,
	},
	"a history": {
		text:  `{"type":"header","scenario":"s","column":"01","world":"real","seed":1}` + "\n" + `{"type":"event","at":1,"kind":"note","text":"x"}` + "\n",
		read:  func(_ *testing.T, text string) (any, error) { return history.Read(strings.NewReader(text)) },
		field: `"kind"`,
	},
	"a map of groups": {
		text: "[\n{\"name\": \"a\", \"from\": \"\", \"at\": \"http://127.0.0.1:1\"}\n]\n",
		read: func(t *testing.T, text string) (any, error) {
			return partition.ReadGroups(save(t, "groups.json", text))
		},
		field: `"name"`,
	},
	"a transaction": {
		text:  "{\n\"put\": {\"\ufeffk\": \"\ufeffv\\r\\n\"},\n\"ranges\": []\n}\n",
		read:  readTransaction,
		field: `"ranges"`,
	},
	"a bug": {
		text: "Title: Wrong.\n\n@@ kv.Map.Get @@\n-\treturn it\n+\treturn Item{}\n",
		read: func(t *testing.T, text string) (any, error) {
			b, err := zoo.Read(save(t, "bug.diff", text))
			return []any{b.Title, b.Edits}, err
		},
	},
	"an exercise's page": {
		text: "# 1.1 A greeting\n\n- Hunt: 8.26\n- Minutes: 5\n",
		read: func(t *testing.T, text string) (any, error) {
			const page = "exercises/01-a/1-hi/README.md"
			return exercise.Find(strings.TrimSuffix(save(t, page, text), page), "1.1")
		},
	},
}

const journalPlan = `{
"what": "power", "sync": "batch",
"requests": [{"client": 0, "do": "put", "key": "k"}]
}
`

// readTransaction returns what every node would find in its log after POST /txn.
func readTransaction(t *testing.T, text string) (any, error) {
	sent, err := mvcc.Parse([]byte(text))
	if err != nil {
		return nil, err
	}
	var logged mvcc.Txn
	require.NoError(t, mvcc.Decode(sent.Record(), &logged))
	assert.EqualValues(t, "\ufeffv\r\n", logged.Put["\ufeffk"], "keys and values are left alone")
	return logged, nil
}

// save writes text to a new folder and returns the path.
func save(t *testing.T, name, text string) string {
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func TestEveryReaderForgivesWhatEditorsAdd(t *testing.T) {
	for name, r := range readers {
		want, err := r.read(t, r.text)
		require.NoError(t, err, name)
		for how, edit := range editors {
			got, err := r.read(t, edit(r.text))
			assert.NoError(t, err, "%s with %s", name, how)
			assert.Equal(t, want, got, "%s with %s", name, how)
		}
	}
}

func TestEveryReaderReadsUTF16OnlyWithAMark(t *testing.T) {
	for name, r := range readers {
		want, err := r.read(t, r.text)
		require.NoError(t, err, name)
		for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
			wide, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(r.text)
			require.NoError(t, err)
			got, err := r.read(t, wide)
			assert.NoError(t, err, name)
			assert.Equal(t, want, got, name)

			_, err = r.read(t, wide[2:])
			assert.ErrorContains(t, err, saved.ErrNoMark.Error(), name)
		}
	}
}

func TestEveryReaderOfJSONNamesTheMistake(t *testing.T) {
	for name, r := range readers {
		if r.field == "" {
			continue
		}
		before, after, _ := strings.Cut(r.text, r.field+":")
		value := json.NewDecoder(strings.NewReader(after))
		require.NoError(t, value.Decode(new(any)))
		field := strings.Trim(r.field, `"`)
		whole := strings.TrimSpace(r.text)

		for text, want := range map[string]string{
			before + `"x` + field + `":` + after:                   `unknown (field|object member name) "x` + field + `"`,
			before + r.field + ": 7" + after[value.InputOffset():]: `JSON number into .*/` + field + `"|number into .*\.` + field,
			whole + " x":         "'x' after top-level value",
			whole[:len(whole)-1]: "unexpected (EOF|end)",
		} {
			_, err := r.read(t, text)
			if assert.Error(t, err, "%s: %s", name, text) {
				assert.Regexp(t, want, err.Error(), name)
			}
		}
	}
}

func TestAnImpossibleRequestInAPlanOfStep04IsNamed(t *testing.T) {
	for _, c := range []struct{ right, wrong, want string }{
		{`"client": 0`, `"client": 3`, "requests[0].client: there is no client 3"},
		{`"put"`, `"pot"`, `requests[0].do: a client cannot do "pot"`},
		{`"key": "k"`, `"value": "v"`, "requests[0].key: put needs one"},
		{`"key": "k"`, `"key": "k", "size": -1`, "requests[0].size: -1 is not between"},
	} {
		_, err := crash.ReadPlan([]byte(strings.Replace(journalPlan, c.right, c.wrong, 1)))
		assert.ErrorContains(t, err, c.want)
	}
}

func TestAPlanSaysWhichStepItIsFor(t *testing.T) {
	for column, text := range map[string]string{"04": journalPlan, "05": readers["a cluster's plan"].text} {
		s := shrinking{plan: save(t, "plan.json", text)}
		for _, steps := range []string{"", column} {
			got, err := s.columns(steps)
			require.NoError(t, err)
			assert.Equal(t, []string{column}, got)
		}
		_, err := s.columns("6")
		assert.ErrorContains(t, err, "is a plan for step "+column+"; leave out -steps")
	}
}

func TestAListOfStepsMayComeFromAFile(t *testing.T) {
	for how, edit := range editors {
		got, err := parseSteps(edit("1, 3\n"))
		assert.NoError(t, err, how)
		assert.Equal(t, []string{"01", "03"}, got, how)
	}
}
