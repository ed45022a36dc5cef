package rebalance_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// Logs and snapshots hold these bytes, so a field keeps its JSON name when it gets a new name in Go.
// Every field is set here, because an empty one may be left out.
func TestEveryStoredFieldKeepsItsName(t *testing.T) {
	group := rebalance.Group{Name: "b", From: "p", At: "URL"}
	shards := rebalance.ShardMap{Number: 1, Groups: []rebalance.Group{group}, Store: "ONE"}
	move := rebalance.Move{Goal: group, Source: "b", Destination: "a", Span: rebalance.Span{From: "m", To: "p"}, ShardMap: shards, Keys: 2, Clock: 3}
	missed := rebalance.Progress{Group: "a", Move: move, Phase: rebalance.Take}
	const (
		groupJSON  = `{"name":"b","from":"p","at":"URL"}`
		shardsJSON = `{"number":1,"groups":[` + groupJSON + `],"store":"ONE"}`
		moveJSON   = `{"goal":` + groupJSON + `,"giver":"b","taker":"a","span":{"from":"m","to":"p"},"layout":` + shardsJSON + `,"keys":2,"clock":3}`
		missedJSON = `{"group":"a","move":` + moveJSON + `,"step":"take"}`
	)

	join := rebalance.Join{Group: "b", ShardMap: shards}
	assert.Equal(t, `join {"group":"b","layout":`+shardsJSON+`}`, string(join.Record()))

	copied := rebalance.Entry{Do: rebalance.Copy, Move: move, Items: []rebalance.Item{{Key: "nina", Value: mvcc.Value("100"), Version: 4}}}
	assert.Equal(t, `move {"do":"copy","move":`+moveJSON+`,"items":[{"key":"nina","value":"100","version":4}]}`, string(copied.Record()))

	take := rebalance.Entry{Do: rebalance.Take, Move: move}
	assert.Equal(t, `move {"do":"take","move":`+moveJSON+`,"leave_aside":true}`, string(take.Record()))

	rejoin := rebalance.Rejoin{Missed: missed, Withdraw: true, Accept: true, Wait: true, Label: true, OtherMove: true, LeaveAside: true, Return: true}
	assert.Equal(t, `rejoin {"missed":`+missedJSON+`,"withdraw":true,"accept":true,"wait":true,"label":true,"other_move":true,"leave_aside":true,"return":true}`,
		string(rejoin.Record()))

	assert.Equal(t, `restored {"waiting":true}`, string(rebalance.Restored{Waiting: true}.Record()))

	state, err := json.Marshal(rebalance.State{
		Group: "b", ShardMap: shards, Move: move, Phase: rebalance.Freeze, Frozen: true, Changed: 5, Ahead: 6, Missed: missed, Aside: 7, Waiting: true,
	})
	require.NoError(t, err)
	assert.Equal(t, `{"group":"b","layout":`+shardsJSON+`,"move":`+moveJSON+`,"step":"freeze","frozen":true,"changed":5,"ahead":6,"missed":`+missedJSON+`,"aside":7,"waiting":true}`,
		string(state))
}
