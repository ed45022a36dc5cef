package gateway_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

func TestADeploymentMeetsWithFaultsAndComesToRest(t *testing.T) {
	h := gateway.Run(t, history.Header{Column: "08", Seed: 1}, func(w *gateway.Deployment) {
		w.Open(gateway.Settings{Borders: []string{"m"}, Nodes: 3, Sessions: 100, Room: 1 << 20})
		done := make([][]string, 2)
		w.Disturb(len(done), func(n int) {
			kvClient := w.GroupsClient(client.Config{Timeout: time.Second})
			for i := range 30 {
				key := fmt.Sprint([]string{"a", "z"}[i%2], n, "-", i)
				if _, err := kvClient.Do(context.Background(), kv.Put(key, nil)); err == nil {
					done[n] = append(done[n], key)
				}
			}
		})

		last := w.GroupsClient(client.Config{})
		assert.NotEmpty(t, slices.Concat(done...))
		for _, key := range slices.Concat(done...) {
			it, err := last.Get(context.Background(), key)
			assert.NoError(t, err)
			assert.True(t, it.Exists(), key)
		}
		w.SecondAct()
	})

	kinds := map[string]int{}
	for _, e := range h.Events {
		kinds[e.Kind]++
	}
	assert.Positive(t, kinds[history.Fault])
	assert.Zero(t, kinds[history.Crash])
	for _, checker := range []string{"rest", gateway.Inside, cause.SecondActChecker} {
		found := check.Witness(checker)(&h)
		assert.Equal(t, check.Pass, found.Verdict, found.Reason)
	}
}

func TestAPanicIsRecordedAsACrash(t *testing.T) {
	h := gateway.Run(t, history.Header{Column: "05", Seed: 1}, func(w *gateway.Deployment) {
		w.Disturb(1, func(int) { panic("oops") })
	})
	assert.True(t, slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Crash && e.Text == "panic: oops" }))
}

func TestAPanicInAStepNamesItsPlace(t *testing.T) {
	h := gateway.Run(t, history.Header{Column: "05", Seed: 1}, func(*gateway.Deployment) {
		var nobody *client.Client
		nobody.Close()
	})
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Crash })
	require.GreaterOrEqual(t, i, 0)
	assert.Regexp(t, `^panic in client\.\(\*Client\)\.Close, client\.go:\d+: runtime error`, h.Events[i].Text)
}
