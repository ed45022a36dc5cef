package store_test

import (
	"math/rand"
	"reflect"
	"slices"
	"testing"
	"testing/quick"

	"github.com/fxamacker/cbor/v2"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/pace"
	"zeyrho/steps/07-failover/reads"
)

// When package transport sends a struct that embeds another, fields of the same name hide each
// other, and no error says so.
func TestMessagesAreTheSameWhenTheyArrive(t *testing.T) {
	r := rand.New(rand.NewSource(7))
	for _, kind := range slices.Concat(replication.Kinds, catchup.Kinds, election.Kinds, pace.Kinds, reads.Kinds, controlplane.Kinds) {
		for range 20 {
			sent := reflect.New(kind).Elem()
			drawFields(sent, r)
			text, err := cbor.Marshal(sent.Interface())
			require.NoError(t, err)
			got := reflect.New(kind)
			require.NoError(t, cbor.Unmarshal(text, got.Interface()))
			require.Equal(t, sent.Interface(), got.Elem().Interface())
		}
	}
}

// drawFields gives every field of a struct a random value. Unlike quick.Value, it can fill an embedded
// struct whose type is not exported.
func drawFields(v reflect.Value, r *rand.Rand) {
	for field, value := range v.Fields() {
		if field.Anonymous {
			drawFields(value, r)
			continue
		}
		drawn, _ := quick.Value(field.Type, r)
		value.Set(drawn)
	}
}
