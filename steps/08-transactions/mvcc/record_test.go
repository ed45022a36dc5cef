package mvcc_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
)

// This is what existing logs hold, byte for byte. Whatever else changes, it must still be read this
// way.
const record = "txn if 1:a 2 if 1:c 0 at 3 range 1:a 1:a 2:az 0 put 1:a 1:1 put 1:b 1:\xff delete 1:d"

func TestTheRecordOfATransaction(t *testing.T) {
	txn := mvcc.Txn{
		If: map[string]kv.Version{"a": 2, "c": 0}, At: 3, Ranges: []mvcc.Range{{Prefix: "a", After: "a", To: "az"}},
		Put: map[string]mvcc.Value{"a": mvcc.Value("1"), "b": {0xff}}, Delete: []string{"d"},
	}
	require.Equal(t, record, string(txn.Record()))
	require.Equal(t, "before "+record, string(txn.AppendRecord([]byte("before "))))

	l := newLog()
	l.do(kv.Put("a", nil))
	l.do(kv.Put("d", nil))
	require.Equal(t, kv.Result{Status: kv.Done, Version: 4}, l.commit(t, record))
	require.Equal(t, []kv.Item{{Key: "a", Value: []byte("1"), Version: 4}, {Key: "b", Value: []byte{0xff}, Version: 4}}, l.Scan(kv.Range{}).Items)
}

func TestARecordIsReadAsItWasWritten(t *testing.T) {
	for _, txn := range []mvcc.Txn{
		{},
		{If: map[string]kv.Version{"": math.MaxUint64, " if 1:a": 0}, At: math.MaxUint64},
		{Ranges: []mvcc.Range{{Prefix: "z", Count: math.MaxInt}, {}, {}}},
		{Put: map[string]mvcc.Value{"1": {}, "2:": mvcc.Value(record)}, Delete: []string{"z", "a"}},
	} {
		var got mvcc.Txn
		require.NoError(t, mvcc.Decode(txn.Record(), &got))
		require.Equal(t, txn, got)
	}
}

func TestWhatIsNoRecordIsRefused(t *testing.T) {
	for _, text := range []string{
		"tx", "txn ", "txn2", record + " ", record + "d", "txn lock 1:a",
		"txn if", "txn if 1:a", "txn if 1:a ", "txn put 1:a 2:1", "txn delete 1", "txn delete 18446744073709551615:a",
		"txn at 0", "txn at 01", "txn at -1", "txn at 18446744073709551616", "txn at 1 at 2",
		"txn range 0: 0: 0: 9223372036854775808",
		"txn if 1:b 0 if 1:a 0", "txn put 1:a 0: put 1:a 0:", "txn delete 1:a put 1:b 0:",
	} {
		_, err := newLog().Change(2, []byte(text))
		require.ErrorIs(t, err, machine.ErrRecord, "%q", text)
	}
}

// mutate returns text after up to three small changes. New bytes come from pieces.
func mutate(r *rand.Rand, text string, pieces []string) []byte {
	b := []byte(text)
	for range r.IntN(4) {
		from := r.IntN(len(b) + 1)
		to := min(len(b), from+r.IntN(16))
		piece := []byte(pieces[r.IntN(len(pieces))])
		switch r.IntN(4) {
		case 0:
			b = slices.Insert(b, from, piece...)
		case 1:
			b = slices.Replace(b, from, min(to, from+1), piece...)
		case 2:
			b = slices.Insert(b, to, slices.Clone(b[from:to])...)
		default:
			b = slices.Delete(b, from, to)
		}
	}
	return b
}

func TestATransactionHasOneRecord(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 1))
	pieces := []string{"0", "1", "9", " ", ":", "a", "z", "\xff", " at 1", " if 1:b 1", " put 1:a 0:", " delete 0:"}
	read, refused := 0, 0
	for range 50_000 {
		b := mutate(r, record, pieces)
		var txn mvcc.Txn
		if mvcc.Decode(b, &txn) != nil {
			refused++
			continue
		}
		read++
		require.Equal(t, b, txn.Record())
	}
	require.Greater(t, min(read, refused), 10_000)
}
