package mvcc_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// readSlowly is Read without its short cut.
func readSlowly(b []byte) (t mvcc.Txn, err error) {
	const form = `transaction: it must look like {"if": {"KEY": VERSION}, "put": {"KEY": "VALUE"}, "delete": ["KEY"]}`
	if err := mvcc.Parse(b, &t, mvcc.Fields, form); err != nil {
		return t, err
	}
	return t, t.Check()
}

func TestTheShortCutChangesNoAnswer(t *testing.T) {
	texts := []string{
		`{"if":{"a":2,"c":0},"at":3,"ranges":[{"prefix":"a","after":"a","to":"az","count":0}],"put":{"a":"1","b":{"base64":"/w=="}},"delete":["d"]}`,
		` { "put" : { "é\n" : "\"\\" , "\ud83d\ude00" : { "base64" : "" } , "\u0061" : "" } , "delete" : [ "b" , "c" ] } `,
		`{"at":18446744073709551615,"ranges":[{},{"count":9223372036854775807}]}`,
		`{"if":{},"ranges":[],"put":{},"delete":[]}`,
		`{"put":{"a":{"base64":"YWJj\/w=="},"b":{"base64":[1]}}}`,
	}
	pieces := []string{
		`{`, `}`, `[`, `]`, `,`, `:`, `"`, `\`, ` `, "\n", "\x00", "\x7f", "\xff", "\u00a0", `\n`, `\u0061`, `\ud83d`, `\ude00`,
		`0`, `1`, `9`, `-`, `.0`, `e1`, `=`, `a`, `A`, `null`, `true`, `"a":1,`, `"a":"",`, `"at":1,`, `"put":{},`, `"count":1,`,
	}
	r := rand.New(rand.NewPCG(8, 2))
	accepted, refused := 0, 0
	for range 30_000 {
		b := mutate(r, texts[r.IntN(len(texts))], pieces)
		want, wantErr := readSlowly(b)
		got, err := mvcc.Read(b)
		if wantErr != nil {
			refused++
			require.EqualError(t, err, wantErr.Error(), "%q", b)
			continue
		}
		accepted++
		require.NoError(t, err, "%q", b)
		require.Equal(t, want, got, "%q", b)
	}
	require.Greater(t, min(accepted, refused), 5_000)
}

// transfer returns the JSON of a transaction that writes two keys if both are absent.
func transfer(tb testing.TB) []byte {
	value := make([]byte, 100)
	text, err := json.Marshal(mvcc.Txn{
		If: map[string]kv.Version{"alice": 0, "bob": 0}, Put: map[string]mvcc.Value{"alice": value, "bob": value},
	})
	require.NoError(tb, err)
	return text
}

func TestAUsualTransactionTakesTheShortCut(t *testing.T) {
	text := transfer(t)
	quickly := testing.AllocsPerRun(10, func() { _, _ = mvcc.Read(text) })
	slowly := testing.AllocsPerRun(10, func() { _, _ = readSlowly(text) })
	require.Less(t, quickly, slowly/2, "allocations")
}

// The leader does this once for each transaction.
func BenchmarkRead(b *testing.B) {
	text := transfer(b)
	b.Run("parse", func(b *testing.B) {
		for b.Loop() {
			_, _ = readSlowly(text)
		}
	})
	b.Run("short-cut-and-record", func(b *testing.B) {
		for b.Loop() {
			t, _ := mvcc.Read(text)
			t.Record()
		}
	})
}

// Every node does this once for each transaction.
func BenchmarkApply(b *testing.B) {
	t, err := mvcc.Read(transfer(b))
	require.NoError(b, err)
	t.If = map[string]kv.Version{"carol": 0, "dave": 0} // so that it succeeds every time
	text, err := json.Marshal(t)
	require.NoError(b, err)

	for i, entry := range [][]byte{text, t.Record()} {
		b.Run([]string{"json", "record"}[i], func(b *testing.B) {
			l := newLog()
			for i := range 512 {
				l.do(kv.Put(fmt.Sprint("c", i), nil))
			}
			for b.Loop() {
				l.last++
				if r, err := l.Change(l.last, entry); r.Status != kv.Done {
					b.Fatal(r, err)
				}
			}
		})
	}
}
