//go:build !nohttp

package matrix

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
)

// badStarts starts nodes with impossible settings. Later steps take the same flags.
func badStarts(c *rig.Cluster) {
	r, leader := c.R, c.Node(c.Leader)
	refusesFlags(r, [][3]string{
		{"-id", "0", "node number"},
		{"-id", "many", "node number"},
		{"-peers", "2", "HOST:PORT"},
		{"-peers", "2=127.0.0.1:1,2=127.0.0.1:2", "twice"},
		{"-acks", "0", "majority"},
		{"-acks", "most", "majority"},
	})

	again := filepath.Join(r.Dir, "again")
	r.Must(os.CopyFS(again, os.DirFS(leader.Dir)))
	restore(r, again)
	refusesToStart(r, 1, "already holds a log", append(args(leader, "127.0.0.1:0", again), "-new")...)
	refusesToStart(r, 1, "2 disks", "-serve", "-acks", "3", "-peers", "2=127.0.0.1:1")
	refusesToStart(r, 1, "HOST:PORT", "-serve", "-peer-listen", "nonsense", "-dir", filepath.Join(r.Dir, "nobody"))
	refusesToStart(r, 2, "HOST:PORT", "-connect", leader.Addr+",nonsense")
	refusesToStart(r, 2, "stale", "-connect", "http://"+leader.Addr, "-read", "tomorrow")
}

// badNodes sends nonsense to the nodes of a cluster, on both their client ports and their peer
// ports. It also starts nodes with impossible settings.
func badNodes(r *rig.Run) {
	c := r.Cluster()
	c.AwaitLeader()
	awaitConvergence(c)
	other, _ := c.Followers()
	leader, follower, name := c.Node(c.Leader), c.Node(other), StepName(column(r))
	refusesRequests(r, []badRequest{
		{"GET /promote HTTP/1.1\r\nHost: localhost\r\n\r\n", 405},
		{"POST /promote HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n", 409}, // it already leads
		{"GET /kv/k?read=tomorrow HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
		{"GET /kv/k?read=session&seen=much HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
	}, leader.Addr)
	refusesRequests(r, []badRequest{
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nv", 307},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1048577\r\n\r\n", 413},
	}, follower.Addr)
	refusesRequests(r, []badRequest{
		{"GET /kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n", 404},
		{"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03 this is no HTTP\r\n\r\n", 404},
	}, follower.PeerAddr)
	for _, p := range []struct {
		cluster string
		flipped byte
		says    string
	}{
		{name, 0, ""}, // a message of an unknown kind, so it has no effect
		{name, 1, "corrupted in transit"},
		{"another", 0, "this node is in cluster"},
	} {
		refusal, err := post(c, p.cluster, c.Leader, other, p.flipped)
		fits := strings.Contains(refusal, p.says) && (refusal == "") == (p.says == "")
		r.ExpectResult("refusal", err, err == nil && fits, "a post from cluster %q with bits %b flipped is refused with %q, and should be with %q%s", p.cluster, p.flipped, refusal, p.says, describe.ErrorSuffix(err))
	}
	for i, n := range c.Nodes {
		if n.Process.Ended() {
			r.Expect("refusal", false, "after this, n%d %v", i+1, n.Process.Exit())
		}
	}
	if feature.Cluster.NewIn(column(r)) {
		badStarts(c)
	} else if hasFailover(c.R) {
		refusesToStart(r, 2, "above zero", "-serve", "-election-timeout", "0s")
	}
}

// badTransactions sends the leader transactions that make no sense. It also asks for moments that
// the leader does not have.
func badTransactions(r *rig.Run) {
	keys := `"k0":0`
	for i := range 1000 {
		keys += fmt.Sprintf(`,"k%d":0`, i+1)
	}
	for _, q := range []struct{ request, body, want string }{
		{"POST /txn", `put k v`, "400 invalid"},
		{"POST /txn", `{"put":{"k":null}}`, "400 invalid"},
		{"POST /txn", `{"put":{"k":"1","k":"2"}}`, "400 invalid"},
		{"POST /txn", `{"put":{"k":"1"},"delete":["k"]}`, "400 invalid"},
		{"POST /txn", `{"put":{"k":"1"}} {"put":{"l":"2"}}`, "400 invalid"},
		{"POST /txn", `{"puts":{"k":"1"}}`, "400 invalid"},
		{"POST /txn", `{"put":{"k":"` + "\xff" + `"}}`, "400 invalid"},
		{"POST /txn", `{"put":{"k\ud83d":"1"}}`, "400 invalid"},
		{"POST /txn", `{"at":1,"ranges":[{"prefix":"k","Prefix":"no","count":0}]}`, "400 invalid"},
		{"POST /txn", strings.Repeat(`{"put":`, 1e5), "413 too-large"},
		{"POST /txn", `{"if":{` + keys + `}}`, "413 too-large"},
		{"POST /txn", `{"at":1,"ranges":[{"count":1}` + strings.Repeat(`,{"count":1}`, 100) + `]}`, "413 too-large"},
		{"POST /txn", `{"at":1,"ranges":[{"count":10001}]}`, "413 too-large"},
		{"POST /txn", `{"put":{"k":"` + strings.Repeat("v", 1<<20) + `"}}`, "413 too-large"},
		{"POST /txn", `{"at":99999999,"ranges":[{"prefix":"no","count":0}],"put":{"k":"1"}}`, "410 moment-gone"},
		{"GET /txn", ``, "405 method-not-allowed"},
		{"GET /kv/k?at=then", ``, "400 invalid"},
		{"GET /kv/k?at=1", ``, "410 moment-gone"},
		{"GET /kv?at=18446744073709551615", ``, "410 moment-gone"},
	} {
		method, path, _ := strings.Cut(q.request, " ")
		var problem struct{ Code string }
		a := r.Send(time.Second, curl.Request{Method: method, Path: path, Body: q.body}, r.TheServer().Addr)
		err := a.Err
		if err == nil {
			err = json.Unmarshal([]byte(a.Text), &problem)
			problem.Code = fmt.Sprint(a.StatusCode, " ", problem.Code)
		}
		r.ExpectResult("refusal", err, err == nil && problem.Code == q.want, "%s %s got %s; expected %s%s", q.request, describe.QuotedExcerpt(q.body), problem.Code, q.want, describe.ErrorSuffix(err))
	}
}

// badScripts pipes scripts with transactions into a shell. None of them may leave a key behind,
// which the run's last scan would show.
func badScripts(r *rig.Run) {
	for _, s := range []struct {
		lines  string // separated by "; "
		status int
		says   string
	}{
		{"begin; put s1 1; put s2 2; commit; begin snapshot; delete s1; delete s2; commit", 0, "ok, version"},
		{"begin serializable; put s1 1; abort", 0, "rolled back"},
		{"begin; put s1 1", 1, "without commit or abort"},
		{"begin; put s1 1; frobnicate; put s2 2; get s1; scan s; commit", 1, "rolled back"},
		{"begin; put s1 1; begin; commit", 1, "rolled back"},
		{"begin; put s1 1; commit now; commit", 1, "rolled back"},
		{"begni; put s1 1; commit", 1, "rolled back"},
		{"begi; put s1 1; commit", 1, "rolled back"},
	} {
		said, status, err := runToEnd(r, strings.ReplaceAll(s.lines, "; ", "\n")+"\n", "-connect", allAddresses(r.Cluster()))
		ok := status == s.status && strings.Contains(said, s.says)
		r.ExpectResult("refusal", errors.Join(err, errors.New(said)), ok, "the script %q ended with status %d and said %q; expected %d and %q%s", s.lines, status, said, s.status, s.says, describe.ErrorSuffix(err))
	}
}
