package judge

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/rig/history"
)

func TestALostLargeValuePointsToItsSize(t *testing.T) {
	var h history.History
	for i, value := range []string{"before", strings.Repeat("+", edgecase.AboveBuffer), "after"} {
		h.Ops = append(h.Ops, history.Op{ID: i, Kind: history.Put, Status: history.Done, Value: value, Call: int64(i), Return: int64(i)})
	}
	hintIfLost := func(id int) string { return hintForDurability(check.Finding{Checker: "durability", Ops: []int{id}}, h) }
	assert.NotContains(t, hintIfLost(0), "long record")
	assert.Regexp(t, "long record.*flush it", hintIfLost(1))
	assert.Regexp(t, "flush it.*long record", hintIfLost(2))
}
