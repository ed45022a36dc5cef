package main

import (
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func put(value string) string {
	return string(toJSON(proposal{Command: Command{Op: "put", Key: "k", Value: []byte(value)}}))
}

func TestAStoreResumesWhereItsSnapshotEnds(t *testing.T) {
	first, second := &Host{machine: newMachine()}, &Host{machine: newMachine()}
	first.Apply(1, put("a"))
	first.Apply(2, put("b"))
	index, snapshot := first.Snapshot()
	require.Equal(t, 2, index)

	second.Resume(nil)
	second.Resume(snapshot)
	second.Apply(2, put("covered"))
	second.Apply(3, "")
	assert.Equal(t, first.machine.store, second.machine.store)
	assert.Equal(t, 3, second.machine.applied)
}

func TestRestoreNeedsNoIndexInTheSnapshot(t *testing.T) {
	host := &Host{machine: newMachine()}
	host.Restore(7, toJSON(Store{Version: 4}))
	assert.Equal(t, 4, host.machine.store.Version)
	assert.Equal(t, 7, host.machine.applied)
}

type (
	number struct{ N int }
	adder  struct{}
)

func (adder) ByPointer(args, reply *number)      { reply.N = args.N + 1 }
func (adder) ByValue(args number, reply *number) { reply.N = args.N + 2 }
func (adder) Snapshot(int, []byte)               {}

func TestMethodsWithAReplyAreHandled(t *testing.T) {
	usual := http.DefaultServeMux
	defer func() { http.DefaultServeMux = usual }()
	http.DefaultServeMux = http.NewServeMux()
	HandleMethods(adder{})
	server := httptest.NewServer(http.DefaultServeMux)
	defer server.Close()
	host := &Host{addrs: []string{server.Listener.Addr().String()}}

	for name, want := range map[string]int{"ByPointer": 11, "ByValue": 12} {
		var reply number
		require.True(t, host.Call(0, name, number{10}, &reply))
		assert.Equal(t, want, reply.N)
	}
	assert.False(t, host.Call(0, "ByValue", "no number", new(number)))
	assert.False(t, host.Call(0, "Snapshot", 1, new(number)))
}

func TestAnEmptySliceArrivesAsNil(t *testing.T) {
	message := struct{ None, Some []int }{[]int{}, []int{1}}
	emptySlicesToNil(reflect.ValueOf(&message).Elem())
	assert.Nil(t, message.None)
	assert.Len(t, message.Some, 1)
}
