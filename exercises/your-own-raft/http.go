// Store is a key-value store that grows from a map into Raft, in eight stages.
//
// This file is given, and never changes. It turns HTTP and JSON into Go calls, and back.
package main

//lint:file-ignore U1000 The early stages do not use all of it.

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"
)

// Command is what a client asks for.
type Command struct {
	Op        string // get, put, delete or list; later also open and txn
	Key       string `json:",omitzero"` // for list: a prefix
	Value     []byte `json:",omitzero"`
	IfVersion *int   `json:",omitzero"` // write only if the key is at this version; 0 means absent
	After     string `json:",omitzero"` // for list: the last key that the client has seen
	Limit     int    `json:",omitzero"` // for list; 0 means no limit
	Session   string `json:",omitzero"` // stage 03: the client's name
	Seq       int    `json:",omitzero"` // stage 03: the number of this write in its session, from 1
	Txn       Txn    `json:",omitzero"` // stage 08
}

// Txn is a change to several keys.
type Txn struct {
	If     map[string]int // the versions that keys must have; 0 means absent
	Put    map[string]string
	Delete []string
}

// Item is a key, its value, and the version of the write that put it there.
type Item struct {
	Key     string `json:"key"`
	Value   []byte `json:"value"`
	Version int    `json:"version"`
}

// Result is what the client is told.
type Result struct {
	Status  int // one of the constants below
	Version int
	Value   []byte // for get
	Items   []Item // for list
	More    bool   // for list: whether Limit left items out
}

const (
	OK         = 200
	BadRequest = 400
	NotFound   = 404
	Superseded = 409 // a later write of this session has already arrived
	NoSession  = 410
	Conflict   = 412 // the condition does not hold
	Unknown    = 500 // it may have happened, or may yet happen
	NotLeader  = 503 // it did not happen: ask another node
)

// serve calls execute for each request, each in a goroutine of its own, until SIGTERM.
func serve(execute func(Command) Result) {
	routes := map[string]string{
		"get": "GET /kv/{key...}", "put": "PUT /kv/{key...}", "delete": "DELETE /kv/{key...}",
		"list": "GET /kv", "open": "POST /sessions", "txn": "POST /txn",
	}
	for op, route := range routes {
		http.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) {
			cmd, err := parse(op, r)
			if err != nil {
				http.Error(w, err.Error(), BadRequest)
				return
			}
			respond(w, cmd, execute(cmd))
		})
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	listener, err := net.Listen("tcp", "127.0.0.1:"+env("PORT"))
	must(err)
	var server http.Server
	go server.Serve(listener)
	<-stop
	must(server.Shutdown(context.Background()))
}

// parse refuses whatever the store would otherwise ignore or mangle. A client whose
// condition was ignored would overwrite a key and believe that it had been careful.
func parse(op string, r *http.Request) (Command, error) {
	cmd := Command{Op: op, Key: r.PathValue("key")}
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, 1<<20))
	if err != nil {
		return cmd, err
	}
	if err := parseQuery(&cmd, r.URL.RawQuery); err != nil {
		return cmd, err
	}
	if err := parseHeaders(&cmd, r.Header); err != nil {
		return cmd, err
	}
	switch {
	case r.URL.Path == "/kv/":
		err = fmt.Errorf("want /kv/KEY, or /kv for a list")
	case !utf8.ValidString(cmd.Key) || !utf8.ValidString(cmd.After): // JSON would mangle it
		err = fmt.Errorf("a key must be UTF-8")
	case op == "put":
		cmd.Value = body
	case op == "txn":
		cmd.Txn, err = parseTxn(body)
	case op == "open":
		cmd.Session = rand.Text()
	case len(body) > 0:
		err = fmt.Errorf("want no body in a %s", r.Method)
	}
	return cmd, err
}

// parseQuery reads the parameters of a list.
func parseQuery(cmd *Command, text string) error {
	query, err := url.ParseQuery(text)
	if err != nil {
		return fmt.Errorf("want a percent-encoded query: %w", err)
	}
	for name, values := range query {
		switch {
		case cmd.Op != "list":
			if strings.Join(values, "") != "" { // curl's /kv/seats?[1-100] only counts requests
				return fmt.Errorf("only a list takes parameters, not %q", text)
			}
		case name == "prefix" && len(values) == 1:
			cmd.Key = values[0]
		case name == "after" && len(values) == 1:
			cmd.After = values[0]
		case name == "limit" && len(values) == 1:
			if cmd.Limit, err = strconv.Atoi(values[0]); err != nil || cmd.Limit < 0 {
				return fmt.Errorf("want limit=NUMBER, not %q", values[0])
			}
		default:
			return fmt.Errorf("want prefix, after and limit, each at most once, not %q", text)
		}
	}
	return nil
}

// parseHeaders reads the condition and the session of a write.
func parseHeaders(cmd *Command, header http.Header) error {
	oneKey := cmd.Op == "put" || cmd.Op == "delete"
	for name, values := range header {
		value := strings.Join(values, ", ") // in HTTP, a repeated header is a list
		switch {
		case name == "Content-Range":
			return fmt.Errorf("want a whole value, without Content-Range")
		case name == "Idempotency-Key":
			session, number, _ := strings.Cut(value, "/")
			seq, err := strconv.Atoi(number)
			if err != nil || seq < 1 || !utf8.ValidString(session) || !oneKey && cmd.Op != "txn" {
				return fmt.Errorf("want Idempotency-Key: SESSION/NUMBER, and only on a write, not %s", value)
			}
			cmd.Session, cmd.Seq = session, seq
		case name != "If" && !strings.HasPrefix(name, "If-"): // not a condition
		case cmd.Op == "txn":
			return fmt.Errorf(`want a transaction's conditions in its body, as "if": {"KEY": VERSION}, not in a header`)
		case !oneKey || cmd.IfVersion != nil:
			return fmt.Errorf("want at most one condition, and only on a PUT or DELETE")
		case name == "If-None-Match" && value == "*":
			cmd.IfVersion = new(int)
		default:
			tag := strings.Trim(value, `"`)
			version, _ := strconv.Atoi(tag)
			if name != "If-Match" || version < 1 || tag != strconv.Itoa(version) {
				return fmt.Errorf(`want If-Match: "VERSION" or If-None-Match: *, not %s: %s`, name, value)
			}
			cmd.IfVersion = &version
		}
	}
	return nil
}

// parseTxn is stricter than json.Unmarshal, which would skip a misspelt "if", read null
// as "" or 0, and replace text that is not UTF-8 with U+FFFD.
func parseTxn(body []byte) (txn Txn, err error) {
	if !utf8.Valid(body) {
		return txn, fmt.Errorf("a transaction must be UTF-8")
	}
	// JSON may spell a character as a pair of surrogates, \ud83d\ude00. Half a pair is not text.
	surrogates := regexp.MustCompile(`\\u(?i:d[89ab]..\\ud[c-f]..|(d[89a-f]..))`)
	text := bytes.ReplaceAll(body, []byte(`\\`), []byte("_")) // an escaped backslash escapes nothing
	for _, match := range surrogates.FindAllSubmatch(text, -1) {
		if half := match[1]; half != nil {
			return txn, fmt.Errorf(`a transaction must be UTF-8, and \u%s is half a character`, half)
		}
	}
	if !json.Valid(body) {
		return txn, fmt.Errorf("want one JSON object, and nothing after it")
	}
	parts, err := parseFields[json.RawMessage](body)
	if err != nil {
		return txn, err
	}
	for name, part := range parts {
		switch name {
		case "if":
			txn.If, err = parseFields[int](part)
		case "put":
			txn.Put, err = parseFields[string](part)
		case "delete":
			if json.Unmarshal(part, &txn.Delete) != nil || slices.Contains(txn.Delete, "") {
				err = fmt.Errorf("want a list of keys, none of them empty")
			}
		default:
			err = fmt.Errorf("unknown field; want if, put and delete")
		}
		if err != nil {
			return txn, fmt.Errorf("%q: %w", name, err)
		}
	}
	return txn, nil
}

// parseFields reads a JSON object whose values are of type V. The data must be valid JSON.
func parseFields[V any](data []byte) (map[string]V, error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	if first, _ := decoder.Token(); first != json.Delim('{') {
		return nil, fmt.Errorf("want a JSON object")
	}
	fields := map[string]V{}
	for decoder.More() {
		token, _ := decoder.Token()
		name, _ := token.(string)
		if _, seen := fields[name]; seen || name == "" { // a second "if" would replace the first
			return nil, fmt.Errorf("a name must not be empty or appear twice: %q", name)
		}
		var value *V // stays nil for null
		if decoder.Decode(&value) != nil || value == nil {
			return nil, fmt.Errorf("%q has the wrong type", name)
		}
		fields[name] = *value
	}
	return fields, nil
}

func respond(w http.ResponseWriter, cmd Command, result Result) {
	w.Header().Set("Cache-Control", "no-store") // otherwise a browser adds a condition to its next GET
	if result.Version > 0 {
		w.Header().Set("ETag", fmt.Sprintf(`"%d"`, result.Version))
	}
	switch {
	case result.Status != OK:
		w.WriteHeader(result.Status)
	case cmd.Op == "get":
		w.Write(result.Value)
	case cmd.Op == "list":
		items := append([]Item{}, result.Items...) // [] in JSON, not null
		w.Write(toJSON(map[string]any{"items": items, "more": result.More}))
	case cmd.Op == "open":
		w.WriteHeader(http.StatusCreated)
		w.Write(toJSON(map[string]any{"session": cmd.Session}))
	case cmd.Op == "txn":
		w.Write(toJSON(map[string]any{"version": result.Version}))
	default:
		w.WriteHeader(http.StatusNoContent)
	}
}

// This node's number and the addresses of the others. A node on its own is number 1.
var myID, peerAddrs = cluster()

// cluster reads ID=1 and PEERS=2=127.0.0.1:7072,3=127.0.0.1:7073.
func cluster() (id int, addrs []string) {
	if os.Getenv("PEERS") == "" {
		return 1, nil
	}
	id, err := strconv.Atoi(env("ID"))
	if err != nil || id < 1 {
		must(fmt.Errorf("want ID=1, 2 or 3, not %s", env("ID")))
	}
	for peer := range strings.SplitSeq(env("PEERS"), ",") {
		name, addr, ok := strings.Cut(peer, "=")
		if !ok || name == env("ID") {
			must(fmt.Errorf("want PEERS=2=127.0.0.1:7072,3=127.0.0.1:7073 (the other nodes only), not %s", env("PEERS")))
		}
		addrs = append(addrs, addr)
	}
	return id, addrs
}

// handle lets other nodes call f by name.
func handle[A, R any](name string, f func(A) R) {
	http.HandleFunc("POST /rpc/"+name, func(w http.ResponseWriter, r *http.Request) {
		var args A
		if json.NewDecoder(r.Body).Decode(&args) == nil {
			w.Write(toJSON(f(args)))
		}
	})
}

// rpc calls a function on another node, and reports whether a reply came within a second.
func rpc(addr, name string, args, reply any) bool {
	client := http.Client{Timeout: time.Second}
	resp, err := client.Post("http://"+addr+"/rpc/"+name, "application/json", bytes.NewReader(toJSON(args)))
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return json.NewDecoder(resp.Body).Decode(reply) == nil
}

// toJSON returns one line of JSON for each value.
func toJSON[T any](values ...T) []byte {
	var lines bytes.Buffer
	encoder := json.NewEncoder(&lines)
	encoder.SetEscapeHTML(false) // otherwise each <, > and & takes six bytes
	for _, v := range values {
		must(encoder.Encode(v))
	}
	return lines.Bytes()
}

// env returns an environment variable that the program cannot do without.
func env(name string) string {
	value := os.Getenv(name)
	if value == "" {
		must(fmt.Errorf("%s is not set. Start the store like this: ID=1 PORT=7070 DIR=. ./store", name))
	}
	return value
}

// must ends the program if there is an error. A panic would not do: net/http recovers from it.
func must(err error) {
	if err != nil {
		log.Fatal(err) //revive:disable-line:deep-exit
	}
}
