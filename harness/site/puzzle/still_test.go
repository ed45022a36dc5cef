package puzzle

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAltTextGivesEachNodesRoleAndItsEntriesByTerm(t *testing.T) {
	v := View{Rows: []Row{
		{Name: "n1", Role: "leads", Entries: []Box{{1, 1, "fish"}, {2, 1, "soup"}, {3, 3, "Bob"}}},
		{Name: "n2", Role: "follows"},
		{Name: "n3", Role: "down", Entries: []Box{{1, 0, "Alice"}}},
	}}
	assert.Equal(t, "Leader n1 has 2 entries from term 1 (values: fish, soup) and 1 entry from term 3 (value: Bob). "+
		"Follower n2 has an empty log. n3 is down, with 1 entry (value: Alice).", describe(v))
}
