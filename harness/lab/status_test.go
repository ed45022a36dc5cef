package lab_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

// node starts a server that gives whatever answer the test likes.
func node(t *testing.T, status int, body string) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func TestStatusShowsHowFarEveryNodeIs(t *testing.T) {
	hangs := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer hangs.Close()
	gone := httptest.NewServer(nil)
	gone.Close()
	d := at(t, lab.Promotes,
		node(t, 200, `{"id":"n1","role":"leader","epoch":"1.n1","last":90,"last_epoch":"1.n1","synced":90,"committed":90,"applied":90,"keys":17}`),
		node(t, 200, `{"id":"n2","role":"leader","epoch":"2.n2","acks":2,"last":12345,"last_epoch":"2.n2","synced":12344,"committed":12340,"applied":12339,"keys":17,"prepared":2}`),
		node(t, 200, `{"id":"n3","role":"follower","epoch":"2.n2","last":12345,"synced":12340,"committed":12340,"applied":12340,"lag":3,"keys":17}`),
		node(t, 200, `{"id":"n4","role":"follower","epoch":"2.n2","last":12000,"synced":12000,"committed":12000,"applied":12000,"lag":0,"lag_seconds":61.7,"keys":9,"alarm":"the disk\nmakes a noise"}`),
		node(t, 200, `{"id":"n5","role":"learner","epoch":"2.n2","last":0,"snapshot":{"receiving":{"bytes":202,"size":500}}}`),
		node(t, 200, `{"id":"n6","role":"starting","keys":3}`),
		node(t, 200, `{"id":"n7","role":"leader","last":"many"}`),
		node(t, 503, `{"code":"draining","detail":"the server is shutting down"}`),
		node(t, 404, `nothing`),
		hangs.URL,
		gone.URL,
	)
	require.Equal(t, `
node  url                     role      term  last     synced  committed  applied  lag    keys  note
n1    http://127.0.0.1:_____  leader    1     90@1     90      90         90       12255  17    deposed, but does not know it yet
n2    http://127.0.0.1:_____  leader    2     12345@2  12344   12340      12339    0      17    prepared: 2
n3    http://127.0.0.1:_____  follower  2     12345    12340   12340      12340    0      17
n4    http://127.0.0.1:_____  follower  2     12000    12000   12000      12000    345    9     no heartbeat from its leader for 62 s
n5    http://127.0.0.1:_____  learner   2     0        -       -          -        12345  -     behind, receiving a snapshot: 40 %
n6    http://127.0.0.1:_____  starting  -     -        -       -          -        -      3
-     http://127.0.0.1:_____  -         -     -        -       -          -        -      -     unexpected response; is this a Zeyrho node?
-     http://127.0.0.1:_____  -         -     -        -       -          -        -      -     the server is shutting down
-     http://127.0.0.1:_____  -         -     -        -       -          -        -      -     the answer is 404 Not Found
-     http://127.0.0.1:_____  -         -     -        -       -          -        -      -     does not answer
-     http://127.0.0.1:_____  -         -     -        -       -          -        -      -     unreachable
a write is acknowledged when 2 disks have it
alarm: n4: the disk makes a noise
`, "\n"+d.says("status all"))
	require.Equal(t, `
node                    role      term  last entry       note
n1                      leader    1     90 of term 1     deposed, but does not know it yet
n2                      leader    2     12345 of term 2  prepared: 2
n3                      follower  2     12345
n4                      follower  2     12000            no heartbeat from its leader for 62 s
n5                      learner   2     0                behind, receiving a snapshot: 40 %
n6                      starting  -     -
http://127.0.0.1:_____  -         -     -                unexpected response; is this a Zeyrho node?
http://127.0.0.1:_____  -         -     -                the server is shutting down
http://127.0.0.1:_____  -         -     -                the answer is 404 Not Found
http://127.0.0.1:_____  -         -     -                does not answer
http://127.0.0.1:_____  -         -     -                unreachable
a write is acknowledged when 2 disks have it
alarm: n4: the disk makes a noise
`, "\n"+d.says("status"), "the short form has every note and alarm")
}

func TestStatusIsShortUnlessAllIsAskedFor(t *testing.T) {
	const log = `"epoch":"2.n1","last":9,"last_epoch":"2.n1"`
	leader := node(t, 200, `{"id":"n1","role":"leader",`+log+`}`)
	d := at(t, lab.Promotes, leader, node(t, 200, `{"id":"n2","role":"follower",`+log+`}`))
	const short = `node  role      term  last entry
n1    leader    2     9
n2    follower  2     9
`
	require.Equal(t, short, d.says("status"))
	require.Equal(t, short, d.says("status live"), "without a terminal once is enough")
	require.Contains(t, d.says("status all"), "  9@2  ")
	require.Equal(t, d.says("status all", "status all"), d.says("status all live", "status live all"))
	require.Equal(t, `error: status has no option "foo"; usage: status [all] [live]`+"\n", d.says("status foo"))
	require.Contains(t, d.says("help"), `"status all" shows more`)

	torn := node(t, 200, `{"id":"n2","role":"follower","torn":true,`+log+`}`)
	require.Contains(t, at(t, lab.Promotes, leader, torn).says("status"), "its log is torn")
}

func TestATermShowsItsLeaderOnlyIfTwoPromotionsShareItsNumber(t *testing.T) {
	n2 := node(t, 200, `{"id":"n2","role":"leader","epoch":"2.n2","last":5,"last_epoch":"2.n2"}`)
	n3 := node(t, 200, `{"id":"n3","role":"leader","epoch":"2.n3","last":5,"last_epoch":"2.n3"}`)
	n1 := node(t, 200, `{"id":"n1","role":"follower","epoch":"1.n1","last":4,"last_epoch":"1.n1","alarm":"4@1.n1 is not 5@2.n2"}`)
	const why = "several terms have the number 2, so each shows its leader; 2.n3 is the latest\n"
	require.Equal(t, `node  role      term  last entry      note
n1    follower  1     4 of term 1
n2    leader    2.n2  5 of term 2.n2  deposed, but does not know it yet
n3    leader    2.n3  5 of term 2.n3
`+why+"alarm: n1: 4@1 is not 5@2.n2\n", at(t, lab.Promotes, n1, n2, n3).says("status"))

	fresh := newPromotable(t, 3, 1, `"last":4,"last_epoch":"1.n1"`)
	require.Equal(t, "n3 is now the leader, in term 2.n3\n"+why, at(t, lab.Promotes, n2, fresh.url).says("promote 3"))

	loser := node(t, 200, `{"id":"n1","role":"candidate","epoch":"2.n1","last":4,"last_epoch":"1.n1"}`)
	undecided := node(t, 200, `{"id":"n4","role":"follower","epoch":"2.n0","last":4,"last_epoch":"1.n1"}`)
	require.NotContains(t, at(t, lab.Elects, loser, n2, undecided).says("status", "status all"), ".n", "a vote is not a promotion")
}

func TestTheShellsErrorsHavePlainTerms(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			w.WriteHeader(http.StatusConflict)
		}
		io.WriteString(w, `{"id":"n1","role":"leader","epoch":"2.n1","detail":"n1 is already the leader, in term 2.n1"}`)
	}))
	defer s.Close()
	require.Equal(t, "error: n1 is already the leader, in term 2\n", at(t, lab.Promotes, s.URL).says("promote 1"))
}

func TestWhoeverHasTooFewDisksIsToldSo(t *testing.T) {
	leader := node(t, 200, `{"id":"n1","role":"leader","epoch":"1.n1","acks":2}`)
	require.Contains(t, at(t, lab.Promotes, leader, node(t, 503, "")).says("status"), "a write needs a quorum of 2 disks, and 1 of 2 nodes can be reached\n")
}

// promotable is a server that goes to its next term at every fence and every promotion.
type promotable struct {
	url   string
	asked []string
}

// newPromotable starts the node id in a term with that number. fields are the rest of its status.
func newPromotable(t *testing.T, id, term int, fields string) *promotable {
	p, leader := new(promotable), 1
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.asked = append(p.asked, r.Method+" "+r.URL.RequestURI())
		if r.Method == http.MethodPost {
			term, leader = term+1, id
		}
		fmt.Fprintf(w, `{"id":"n%d","role":"follower","epoch":"%d.n%d",%s}`, id, term, leader, fields)
	}))
	t.Cleanup(s.Close)
	p.url = s.URL
	return p
}

func TestPromoteLongestChoosesTheMostUpToDateLog(t *testing.T) {
	for want, logs := range map[string][3]string{
		"n2": {`"last":9,"last_epoch":"1.n1"`, `"last":8,"last_epoch":"2.n1"`, `"last":7,"last_epoch":"2.n1"`},
		"n3": {`"last":9,"last_epoch":"2.n1"`, `"last":8,"last_epoch":"2.n1"`, `"last":10,"last_epoch":"2.n1"`},
		"n1": {`"last":9,"last_epoch":"2.n1","torn":true`, `"last":8,"last_epoch":"2.n1"`, `"last":8,"last_epoch":"2.n1"`},
	} {
		var urls []string
		for i, log := range logs {
			urls = append(urls, newPromotable(t, i+1, 2, log).url)
		}
		require.Equal(t, want+" is now the leader, in term 4\n", at(t, lab.Promotes, urls...).says("promote longest"))
	}
	torn := newPromotable(t, 1, 1, `"last":9,"last_epoch":"1.n1","torn":true`)
	whole := newPromotable(t, 2, 1, `"last":9,"last_epoch":"1.n1"`)
	require.Equal(t, "n2 is now the leader, in term 3\n", at(t, lab.Promotes, torn.url, whole.url).says("promote longest"))

	learner := node(t, 200, `{"id":"n1","role":"learner","last":1}`)
	require.Equal(t, "error: no node that could become leader is responding\n", at(t, lab.Adds, learner).says("promote longest"))
}

func TestPromoteLongestFencesBeforeItCompares(t *testing.T) {
	n2 := newPromotable(t, 2, 2, `"leader":"n1","leader_heard_ms":20,"last":9,"last_epoch":"2.n1"`)
	d := at(t, lab.Promotes, n2.url, node(t, 503, ""))
	require.Contains(t, d.says("status"), "n1 is the leader, according to the others, but is not among the addresses you gave")
	n2.asked = nil
	require.Contains(t, d.says("promote longest"), "error: only 1 of 2 nodes answered, so nobody was promoted")
	require.Equal(t, []string{"GET /status"}, n2.asked)

	n2.asked = nil
	n3 := newPromotable(t, 3, 2, `"last":8,"last_epoch":"2.n1"`)
	require.Equal(t, "n2 is now the leader, in term 4\n", at(t, lab.Promotes, n2.url, n3.url).says("promote longest"))
	require.Equal(t, []string{"GET /status", "POST /fence", "GET /status", "POST /promote?epoch=3.n2"}, n2.asked)
}

func TestPromoteLongestCountsEachVoterOnceAndNoOtherNode(t *testing.T) {
	const status = `"voters":["n1","n2","n3"],"last":9,"last_epoch":"1.n1"`
	n3, learner := newPromotable(t, 3, 1, status), newPromotable(t, 4, 1, status)
	said := at(t, lab.Adds, n3.url, learner.url).says("promote longest")
	require.Contains(t, said, `only 1 of 3 nodes answered, so nobody was promoted; bring back the other nodes' logs, or force it with "promote n3"`)

	sameNode := newPromotable(t, 2, 1, status).url + "," + newPromotable(t, 2, 1, status).url
	require.Contains(t, at(t, lab.Adds, sameNode).says("promote longest"), "only 1 of 3 nodes answered")
}

func TestPromoteLongestLeavesALeaderThatIsAsGood(t *testing.T) {
	leader := node(t, 200, `{"id":"n1","role":"leader","epoch":"2.n1","last":8,"last_epoch":"2.n1"}`)
	same := node(t, 200, `{"id":"n2","role":"follower","epoch":"2.n1","last":9,"last_epoch":"2.n1"}`) // asked a little later
	require.Equal(t, "n1 is already the leader, and has the most up-to-date log\n", at(t, lab.Promotes, leader, same).says("promote longest"))
}

func TestPromoteLongestGivesAWayOutIfTheLeaderIsCutOff(t *testing.T) {
	const log = `"voters":["n1","n2","n3"],"acks":2,"epoch":"1.n1","last":8,"last_epoch":"1.n1"`
	leader := func(peers string) string {
		return node(t, 200, `{"id":"n1","role":"leader",`+log+`,"peers":[`+peers+`]}`)
	}
	n2, n3 := node(t, 200, `{"id":"n2","role":"follower",`+log+`}`), node(t, 200, `{"id":"n3","role":"follower",`+log+`}`)
	cutOff := leader(`{"id":"n2","last_heard_ms":900},{"id":"n3"},{"id":"n4","last_heard_ms":10}`) // n4 is a learner
	followed := leader(`{"id":"n2","last_heard_ms":900},{"id":"n3","last_heard_ms":10}`)

	const leads = "n1 is already the leader, and has the most up-to-date log\n"
	const stuck = leads + "but it cannot commit: a write needs 2 disks, and it reaches 1 of 3\n"
	require.Equal(t, leads, at(t, lab.Adds, followed, n2, n3).says("promote longest"))
	require.Equal(t, stuck+`heal the network, or kill n1 and type "promote longest" again`+"\n", at(t, lab.Adds, cutOff, n2, n3).says("promote longest"))
	require.Equal(t, stuck+"bring back the other nodes, or heal the network\n", at(t, lab.Adds, cutOff, n2).says("promote longest"), "n2 alone may lack a write")
}

func TestWhoeverHasNoLeaderIsToldWhatItTakes(t *testing.T) {
	follower := node(t, 200, `{"id":"n2","role":"follower"}`)
	for want, urls := range map[string][]string{
		`no leader: type "promote longest" to promote the node with the most up-to-date log`: {follower},
		"no leader: wait": {follower, node(t, 200, `{"id":"n3","role":"candidate","leaderless":"wait"}`)},
		"no leader: no node answers; more than half of them must be running at the addresses you gave": {node(t, 503, "")},
	} {
		require.Contains(t, at(t, lab.Promotes, urls...).says("status"), want+"\n")
	}
	require.Equal(t, "error: no leader: type \"promote longest\" to promote the node with the most up-to-date log\n", at(t, lab.Promotes, follower).says("promote leader"))
}
