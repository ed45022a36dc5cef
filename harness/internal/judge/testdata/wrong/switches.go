package main

// This file is added to stage 08. It makes one program into many wrong stores: each argument switches
// on a mistake. The changes in wrong_store_test.go call what is here.

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// wrong reports whether a mistake is switched on. The program's name counts too, since -beside takes no arguments.
func wrong(mistake string) bool {
	return slices.Contains(os.Args[1:], mistake) || filepath.Base(os.Args[0]) == mistake
}

// choose returns ifWrong if the mistake is switched on, and otherwise right.
func choose[T any](mistake string, right, ifWrong T) T {
	if wrong(mistake) {
		return ifWrong
	}
	return right
}

// The node's lock guards these.
var (
	theNode       *Node
	hasFollowed   bool      // it has accepted a leader since it started
	lastConfirmed time.Time // when it sent the last message that it had a reply to as the leader; zero once it follows
	steppedDownIn = -1      // the term in which it has stepped down for lack of a quorum
)

func newWrongNode() *Node {
	if wrong("forgets-its-log") {
		os.Remove("wal")
	}
	theNode = NewNode()
	if len(theNode.peers) == 0 {
		theNode.deadline = time.Now() // not a mistake: it saves each start an election timeout
	}
	return theNode
}

func syncLog(file *os.File) error {
	leads := theNode != nil && theNode.role == leader
	if leads && wrong("leader-does-not-sync") || !leads && wrong("follower-does-not-sync") || syncInBackground(file) {
		return nil
	}
	return file.Sync()
}

// padToLimit makes the last line end exactly at the limit of the full disk, if entries would cross that.
func padToLimit(file *os.File, entries []Entry) {
	const limit = 100 << 10
	if !wrong("right-ends-at-the-limit") {
		return
	}
	info, err := file.Stat()
	must(err)
	if room := limit - int(info.Size()); 0 < room && room < len(toJSON(entries...)) {
		must(file.Truncate(info.Size() - 1))
		_, err := file.Write(append(slices.Repeat([]byte(" "), room), '\n'))
		must(err)
	}
}

func answerRetry(cmd Command, first Result) Result {
	switch {
	case wrong("retry-finds-no-session"):
		return Result{Status: NoSession}
	case wrong("retry-gets-version-1") && cmd.Key != "seats": // so that it takes a lost reply to find it
		return Result{Status: OK, Version: 1}
	}
	return first
}

var (
	recount        sync.Once
	refusedOneMove atomic.Bool
)

// executeWrongly is Execute with the mistakes that a client can see from outside.
func (n *Node) executeWrongly(cmd Command) Result {
	movesMoney := strings.Contains(fmt.Sprint(cmd.Txn.Put), "acct-")
	switch {
	case wrong("refuses-a-transfer") && movesMoney && !refusedOneMove.Swap(true):
		return Result{Status: BadRequest}
	case wrong("transfer-empties-the-accounts") && movesMoney:
		for account := range cmd.Txn.Put {
			cmd.Txn.Put[account] = "0"
		}
	case wrong("refuses-short-lists") && cmd.Limit == 1:
		return Result{Status: BadRequest}
	case wrong("ignores-after"):
		cmd.After = ""
	case wrong("ignores-conditions"):
		cmd.IfVersion = nil
	case wrong("acknowledges-at-once") && cmd.Key == "seats":
		return Result{Status: OK, Version: 1}
	case wrong("waits-for-a-batch"):
		time.Sleep(60 * time.Millisecond)
	case wrong("counts-on-from-its-items") && cmd.Op == "put":
		recount.Do(n.takeVersionFromItems)
	case wrong("deposed-leader-reads") && cmd.Op == "get" && n.lostTouch():
		return Result{Status: OK, Value: []byte("stale"), Version: 1}
	}
	return changeResult(cmd, n.Execute(cmd))
}

func changeResult(cmd Command, result Result) Result {
	switch {
	case wrong("writes-share-a-version") && strings.HasPrefix(cmd.Key, "crowd"):
		result.Version = 1
	case wrong("lists-half-an-item") && cmd.Op == "list" && cmd.Key == "visitor":
		result.Items = []Item{{Key: "visitor"}}
	case wrong("reads-without-leading") && result.Status == NotLeader && cmd.Op == "get" && (cmd.Key == "fresh" || cmd.Key == "early"):
		result.Status = NotFound // only for the keys that the judge reads at such a node on purpose
	}
	return result
}

func (n *Node) takeVersionFromItems() {
	n.Execute(Command{Op: "list"}) // applies the log
	n.mu.Lock()
	defer n.mu.Unlock()
	n.store.Version = 0
	for _, item := range n.store.Items {
		n.store.Version = max(n.store.Version, item.Version)
	}
}

// lostTouch reports whether the node has led, and has since heard neither from a follower nor from a successor.
func (n *Node) lostTouch() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return !lastConfirmed.IsZero() && time.Since(lastConfirmed) > electionTimeout*3/4
}

var oneRequest sync.Mutex

func serveWrongly(w http.ResponseWriter, r *http.Request) {
	if wrong("serves-one-at-a-time") || wrong("spoils") {
		oneRequest.Lock()
		defer oneRequest.Unlock()
	}
	if !wrong("spoils") || !isRowOfProtocol(r) {
		http.DefaultServeMux.ServeHTTP(w, r)
		return
	}
	answer := httptest.NewRecorder()
	http.DefaultServeMux.ServeHTTP(answer, r)
	if answer.Code != NotLeader && wrong(fmt.Sprint("answer-", countAnswer())) {
		spoil(answer)
	}
	if tag := answer.Header().Get("ETag"); tag != "" {
		lastETag = tag
	}
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	w.Write(answer.Body.Bytes())
}

// oneRequest guards these.
var (
	rowsHaveBegun bool
	lastETag      string
)

// isRowOfProtocol tells the rows from the requests with which the judge checks that the store is up, and
// that it has a path.
func isRowOfProtocol(r *http.Request) bool {
	if r.UserAgent() == "" || r.Method == http.MethodPost && r.ContentLength == int64(len("{}")) {
		return false
	}
	rowsHaveBegun = rowsHaveBegun || r.URL.Path != "/kv"
	return rowsHaveBegun
}

// countAnswer returns the number of this answer, from 1. The count outlives a restart.
func countAnswer() int {
	marks := append(readFile("answers"), '.')
	must(os.WriteFile("answers", marks, 0o644))
	return len(marks)
}

func spoil(answer *httptest.ResponseRecorder) {
	switch header := answer.Header(); {
	case wrong("status"):
		answer.Code = http.StatusTeapot
	case wrong("etag-unquoted"):
		header.Set("ETag", strings.Trim(header.Get("ETag"), `"`))
	case wrong("etag-repeated"):
		header.Set("ETag", lastETag)
	case wrong("etag-too-high"):
		header.Set("ETag", `"999"`)
	case wrong("body"):
		answer.Body = bytes.NewBufferString(`{"items":[],"more":false}`)
	case wrong("more"):
		answer.Body = bytes.NewBufferString(strings.NewReplacer("true", "false", "false", "true").Replace(answer.Body.String()))
	}
}
