package nodeoutput

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/history"
)

func historyOf(output string) (h history.History) {
	var l Log
	for i, line := range strings.Split(output, "\n") {
		l.Add(int64(i), "n1", line)
	}
	l.AddTo(&h)
	return h
}

const python = `Traceback (most recent call last):
  File "/usr/lib/python3.13/threading.py", line 994, in run
    self._target()
  File "store.py", line 7, in send
    p.matchindex
`

func TestTracebacksAreShortened(t *testing.T) {
	const java = "java.lang.NullPointerException: p\n\tat Store.send(Store.java:7)"
	const javascript = "TypeError: p is undefined\n    at send (/s.js:7:3)\n    at /s.js:9:1"
	const rust = "thread '<unnamed>' panicked at src/main.rs:7:5:\nindex out of bounds"
	for output, want := range map[string]string{
		python + "AttributeError: matchindex": "  File \"store.py\", line 7, in send\n    p.matchindex\nAttributeError: matchindex",
		"http: panic serving 127.0.0.1:9: nil map\ngoroutine 7 [running]:\nnet/http.(*conn).serve.func1()\n\t/go/server.go:1 +0x1\n" +
			"main.(*Node).send(0x1, {0x2})\n\t/mine/node.go:7 +0x2": "http: panic serving 127.0.0.1:9: nil map\nmain.(*Node).send\n\t/mine/node.go:7",
		"Error: x\n    at open (node:fs:1:2)\n    at node:internal/a:3:4\n    at f (/node.js:7:3)": "Error: x\n    at f (/node.js:7:3)",

		java: java, javascript: javascript, rust: rust,
	} {
		got, found := FirstTraceback(historyOf("listening\n" + output + "\nelected"))
		require.True(t, found, output)
		assert.Equal(t, want, strings.Join(got.Lines, "\n"))
	}
}

func TestATracebackShowsWhetherItServesAClient(t *testing.T) {
	for output, want := range map[string]bool{
		python + "  File \"node.py\", line 9, in execute\nKeyError: 3":            true,
		python + "    db.execute(query)\nKeyError: 3":                             false,
		"panic: nil map\nmain.(*Node).Execute(0x1)\n\t/mine/node.go:7 +0x2":       true,
		"panic: nil map\nmain.(*Node).AppendEntries(0x1)\n\t/mine/node.go:7 +0x2": false,
		"TypeError: p is undefined\n    at Node.execute (/s.js:7:3)":              true,
	} {
		got, found := FirstTraceback(historyOf(output))
		require.True(t, found, output)
		assert.Equal(t, want, got.ServesClient, output)
	}
}

func TestWhatOurFaultsCauseIsNoTraceback(t *testing.T) {
	for _, output := range []string{
		python + "BrokenPipeError: [Errno 32] Broken pipe",
		python + "ConnectionResetError: [Errno 104] Connection reset by peer",
		python + "_queue.Empty\n\nDuring handling of the above exception, another exception occurred:\n\n" + python + "BrokenPipeError",
		"panic: write wal: file too large",
		"Error: read ECONNRESET\n    at TCP.onStreamRead (node:internal/stream:2:2)",
		"java.io.IOException: Broken pipe\n\tat Store.send(Store.java:7)",
		"thread 'main' panicked at src/main.rs:7:5:\nOs { code: 32, kind: BrokenPipe }",
		"TypeError: fetch failed\n    at rpc (/s.js:7:3) {\n  [cause]: SocketError: other side closed\n      at Socket.emit (node:events:5:3)",
		"java.io.IOException: connection closed\n\tat Store.send(Store.java:7)\nCaused by: java.io.EOFException\n\tat Http.read(Http.java:9)",
		"Error: no leader\n  at least not yet",
	} {
		_, found := FirstTraceback(historyOf(output))
		assert.False(t, found, output)
	}
}

func TestTheEndAndTheFirstTracebackOutliveLaterOutput(t *testing.T) {
	var output strings.Builder
	output.WriteString(python + "BrokenPipeError\n" + python + "KeyError: 3\n")
	for i := range 5 * maxLines {
		fmt.Fprintln(&output, "line", i)
	}
	h := historyOf(output.String())

	assert.Len(t, h.Events, maxLines+6)
	assert.Equal(t, fmt.Sprint("line ", 5*maxLines-1), h.Events[len(h.Events)-1].Text)
	got, _ := FirstTraceback(h)
	assert.Equal(t, "KeyError: 3", got.Error)
}

func TestALineIsShortAndInert(t *testing.T) {
	h := historyOf("\x1b[31mred\x1b[0m \x1b[2J\xff\r\n\n" + strings.Repeat("x", 5000))
	require.NoError(t, history.Validate(h))
	assert.Equal(t, `red \x1b[2J\xff`, h.Events[0].Text)
	assert.Less(t, len(h.Events[1].Text), 400)
}

func TestTheFatalErrorIsTheOneThatEndsTheOutput(t *testing.T) {
	const node = "TypeError: fetch failed\n    at f (/s.js:7:3) {\n  [cause]: Error: read ECONNRESET\n    code: 'ECONNRESET'\n  }\n}\nNode.js v20.1.0"
	for output, want := range map[string]int{
		"listening\n" + node:                1,
		node + "\nout of memory":            -1,
		python + "KeyError: 3":              -1,
		"listening\npanic: nil map\nmain()": 1,
	} {
		assert.Equal(t, want, FatalErrorIndex(strings.Split(output, "\n")), output)
	}
}

func TestEveryErrorThatAFaultCausesIsExcused(t *testing.T) {
	for _, text := range []string{
		"broken pipe", "connection reset", "connection refused", "connection aborted", "connection closed", "RemoteDisconnected",
		"IncompleteRead", "timed out", "TimeoutError", "TimeoutException", "ConnectException", "ClosedChannel", "socket hang up",
		"Error: aborted", "fetch failed", "not connected", "EPIPE", "ECONNRESET", "ECONNREFUSED", "EFBIG", "ENOSPC", "file too large", "no space left",
	} {
		_, found := FirstTraceback(historyOf("panic: " + text))
		assert.False(t, found, text)
	}
	for _, output := range []string{"panic: nil map", "fatal error: all goroutines are asleep"} {
		_, found := FirstTraceback(historyOf(output))
		assert.True(t, found, output)
	}
}

func TestTheEarliestTracebackOfAllNodesIsQuoted(t *testing.T) {
	const second = 1_000_000_000
	var l Log
	l.Add(3*second, "n1", "panic: later")
	l.Add(2*second, "n2", "panic: first")
	l.Add(2*second, "n3", "panic: at the same time")
	h := history.History{Events: []history.Event{{At: second, Kind: history.Note, Node: "n4", Text: "panic: not printed"}}}
	l.AddTo(&h)

	var nodes []string
	for _, e := range h.Events {
		nodes = append(nodes, e.Node)
	}
	assert.Equal(t, []string{"n4", "n2", "n3", "n1"}, nodes, "in the order of time")
	got, found := FirstTraceback(h)
	require.True(t, found)
	assert.Equal(t, []string{"n2 printed this at 2.000 s:", "  panic: first"}, got.Quote())
	assert.Equal(t, []string{"Your store printed this at 0.000 s:"}, Traceback{Node: "server"}.Quote())
}
