package wiretap_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/socket"
)

// link is a relay from n1 to a server that agrees to everything.
type link struct {
	*wiretap.Network
	rec     *history.Recorder
	addr    string
	arrived chan string // the paths of the requests that reach the server
}

func newLink(t *testing.T) *link {
	l := &link{rec: history.NewRecorder(history.Header{}), arrived: make(chan string, 10)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body) // only then does it answer 100 Continue
		l.arrived <- r.URL.Path
		fmt.Fprint(w, `{"Success":true}`)
	}))
	t.Cleanup(server.Close)

	l.Network = wiretap.New(t.Context(), raftwatch.NewWatch(l.rec, 3), new(wiretap.Dialect))
	var err error
	l.addr, err = l.Link(1, 2, throughProxy(t, server.Listener.Addr()))
	require.NoError(t, err)
	return l
}

// post reports whether a request gets its reply.
func (l *link) post(path string) bool {
	resp, err := http.Post("http://"+l.addr+path, "application/json", strings.NewReader(`{"PrevLogIndex":1}`))
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return err == nil && string(body) == `{"Success":true}`
}

func (l *link) always(f wiretap.MessageFate) {
	l.SetPolicy(func(*raftwatch.Call) wiretap.MessageFate { return f })
}

func TestMessagesAreRecordedAndOtherRequestsPass(t *testing.T) {
	l := newLink(t)
	require.True(t, l.post("/rpc/AppendEntries"))
	require.True(t, l.post("/kv/passed-on"))
	require.True(t, l.MessagesReadable())

	var told []string
	for _, e := range l.rec.History().Events {
		if e.Kind == history.Message {
			told = append(told, fmt.Sprint(e.Node, " ", e.To, " ", e.Text, " ", e.Until > 0))
		}
	}
	require.Equal(t, []string{"n1 n2 heartbeat after 1, commit 0 true", "n2 n1 ack up to 1 true"}, told)
}

func TestARefusalKeepsItsReasonWhetherOrNotTheMessageCanBeRead(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "LastIncluded has the wrong type", http.StatusBadRequest)
	}))
	defer server.Close()
	l := &link{rec: history.NewRecorder(history.Header{})}
	l.Network = wiretap.New(t.Context(), raftwatch.NewWatch(l.rec, 3), new(wiretap.Dialect))
	var err error
	l.addr, err = l.Link(1, 2, throughProxy(t, server.Listener.Addr()))
	require.NoError(t, err)

	for _, path := range []string{"/rpc/AppendEntries", "/kv/passed-on", "/rpc/InstallSnapshot", "/rpc/InstallSnapshot"} {
		require.False(t, l.post(path))
	}
	require.Equal(t, []string{
		"  n2 answered POST /rpc/InstallSnapshot with HTTP 400 “LastIncluded has the wrong type”",
		"  n2 answered 1 message with HTTP 400 “LastIncluded has the wrong type”",
	}, rafttrace.Refusals(l.rec.History())[1:])
}

func TestExpectContinueIsAnsweredAndTheReplyFollows(t *testing.T) {
	const message = `{"PrevLogIndex":1}`
	l := newLink(t)
	conn, err := net.Dial("tcp", l.addr)
	require.NoError(t, err)
	defer conn.Close()
	require.NoError(t, conn.SetDeadline(time.Now().Add(10*time.Second)))
	responses := bufio.NewReader(conn)
	expect := func(status int, want string) {
		resp, err := http.ReadResponse(responses, nil)
		require.NoError(t, err)
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		require.NoError(t, err)
		require.Equal(t, status, resp.StatusCode)
		require.Equal(t, want, string(body))
	}

	for range 2 {
		fmt.Fprintf(conn, "POST /rpc/AppendEntries HTTP/1.1\r\nHost: n2\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n", len(message))
		expect(http.StatusContinue, "")
		fmt.Fprint(conn, message)
		expect(http.StatusOK, `{"Success":true}`)
	}
	require.True(t, l.MessagesReadable())
}

func TestAMessageMeetsItsFate(t *testing.T) {
	l := newLink(t)
	l.always(wiretap.MessageFate{Lose: true})
	require.False(t, l.post("/rpc/Lost"))

	release := make(chan struct{})
	l.always(wiretap.MessageFate{Abandon: true, Hold: release})
	require.False(t, l.post("/rpc/Overtaken"))

	l.always(wiretap.MessageFate{LoseReply: true})
	require.False(t, l.post("/rpc/Unheard"))
	require.Equal(t, "/rpc/Unheard", <-l.arrived)
	close(release)
	require.Equal(t, "/rpc/Overtaken", <-l.arrived)

	l.always(wiretap.MessageFate{RepeatAfter: time.Millisecond})
	require.True(t, l.post("/rpc/Forward"))
	require.True(t, l.post("/rpc/AppendEntries"))
	require.Equal(t, []string{"/rpc/Forward", "/rpc/AppendEntries", "/rpc/AppendEntries"}, []string{<-l.arrived, <-l.arrived, <-l.arrived})
}

func TestAForwardedRequestDoesNotDecideTheDialect(t *testing.T) {
	l := newLink(t)
	require.True(t, l.post("/kv/passed-on"))
	require.False(t, l.MessagesReadable())
	require.True(t, l.post("/rpc/AppendEntries"))
	require.True(t, l.MessagesReadable())
}

func TestSilenceDoesNotDecideTheDialect(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer server.Close()
	dialect := new(wiretap.Dialect)
	_, sender := connectBy(t, dialect, throughProxy(t, server.Addr()))

	receiver, err := server.Accept() // the relay has noticed the silence
	require.NoError(t, err)
	defer receiver.Close()
	require.False(t, dialect.IsForeign())

	fmt.Fprint(receiver, "hello")
	heard, err := io.ReadAll(io.LimitReader(sender, 5))
	require.NoError(t, err)
	require.Equal(t, "hello", string(heard))
	require.True(t, dialect.IsForeign())
}

func TestAnotherProtocolPassesUnread(t *testing.T) {
	echo, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer echo.Close()
	go func() {
		if conn, err := echo.Accept(); err == nil {
			io.Copy(conn, conn)
			conn.Close()
		}
	}()

	dialect := new(wiretap.Dialect)
	n, conn := connectBy(t, dialect, throughProxy(t, echo.Addr()))

	const said = "\x00\x01 some binary protocol"
	fmt.Fprint(conn, said)
	require.NoError(t, conn.(*net.TCPConn).CloseWrite())
	heard, err := io.ReadAll(conn)
	require.NoError(t, err)
	require.Equal(t, said, string(heard))
	require.True(t, dialect.IsForeign())
	require.False(t, n.MessagesReadable())
}

func TestASenderThatAsksForTheConnectionToCloseCanReadToItsEnd(t *testing.T) {
	const reply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}" // it need not repeat Connection: close
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			fmt.Fprint(conn, reply)
			conn.Close()
		}
	}))
	defer server.Close()
	_, conn := connectBy(t, new(wiretap.Dialect), throughProxy(t, server.Listener.Addr()))

	fmt.Fprint(conn, "POST /rpc/AppendEntries HTTP/1.1\r\nHost: n2\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}")
	heard, err := io.ReadAll(conn)
	require.NoError(t, err)
	require.Equal(t, reply, string(heard))
}

func TestAServerMayCloseAnIdleConnection(t *testing.T) {
	const reply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"
	closed := make(chan struct{}, 2)
	dial := func() (net.Conn, error) {
		relays, servers := socket.Pipe()
		go func() {
			http.ReadRequest(bufio.NewReader(servers))
			fmt.Fprint(servers, reply)
			servers.Close()
			closed <- struct{}{}
		}()
		return relays, nil
	}
	_, conn := connectBy(t, new(wiretap.Dialect), dial)

	for range 2 {
		fmt.Fprint(conn, "POST /rpc/AppendEntries HTTP/1.1\r\nHost: n2\r\nContent-Length: 2\r\n\r\n{}")
		_, err := io.ReadFull(conn, make([]byte, len(reply)))
		require.NoError(t, err)
		<-closed
	}
}

func TestAConnectionThatSwitchesProtocolsPassesUnread(t *testing.T) {
	const switched = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n\x00greeting"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			fmt.Fprint(conn, switched)
			io.Copy(conn, conn)
			conn.Close()
		}
	}))
	defer server.Close()
	n, conn := connectBy(t, new(wiretap.Dialect), throughProxy(t, server.Listener.Addr()))
	expect := func(want string) {
		heard := make([]byte, len(want))
		_, err := io.ReadFull(conn, heard)
		require.NoError(t, err)
		require.Equal(t, want, string(heard))
	}

	fmt.Fprint(conn, "POST /rpc/AppendEntries HTTP/1.1\r\nHost: n2\r\nUpgrade: h2c\r\nContent-Length: 2\r\n\r\n{}")
	expect(switched)
	fmt.Fprint(conn, "\x00frame")
	expect("\x00frame")
	require.False(t, n.MessagesReadable())
}

// connectBy returns a connection from n1 to the server that dial reaches, and the network that relays it.
func connectBy(t *testing.T, dialect *wiretap.Dialect, dial func() (net.Conn, error)) (*wiretap.Network, net.Conn) {
	n := wiretap.New(t.Context(), raftwatch.NewWatch(history.NewRecorder(history.Header{}), 3), dialect)
	addr, err := n.Link(1, 2, dial)
	require.NoError(t, err)
	conn, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	require.NoError(t, conn.SetDeadline(time.Now().Add(10*time.Second)))
	return n, conn
}

// throughProxy returns what connects to a server as in a cluster.
func throughProxy(t *testing.T, server net.Addr) func() (net.Conn, error) {
	world := real.NewWorld(t.Context())
	t.Cleanup(world.Close)
	proxy, err := world.Proxy(server.String())
	require.NoError(t, err)
	return proxy.Dial
}
