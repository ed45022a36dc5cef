package catchup_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// ReadChange ignores a JSON field that it does not know, so renaming a field would silently misread old logs.
func TestAChangeIsStoredAsTheseBytes(t *testing.T) {
	voter := snapshot.Member{ID: 3, Peer: "localhost:7107", Voter: true, Disk: 1<<63 + 1}
	records := map[string]catchup.Change{
		"\x10" + `{"ID":3,"Peer":"localhost:7107","Voter":true,"Disk":9223372036854775809}`: {Member: voter},
		"\x10" + `{"ID":4,"Peer":"","Voter":false,"Disk":0,"Gone":true}`:                    {Member: snapshot.Member{ID: 4}, Gone: true},
	}

	for record, change := range records {
		assert.Equal(t, record, string(change.Record()))

		read, ok := catchup.ReadChange([]byte(record))
		assert.True(t, ok)
		assert.Equal(t, change, read)
	}
}
