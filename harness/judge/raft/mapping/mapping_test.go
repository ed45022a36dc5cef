package mapping_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/raftwatch"
)

func parse(t *testing.T, settings string) mapping.Map {
	t.Helper()
	m, err := mapping.Parse(settings)
	require.NoError(t, err)
	return m
}

func TestAMapHasOneText(t *testing.T) {
	for settings, want := range map[string]string{
		"": "",
		"prev_log_index=prev  RequestVote=/rpc/Vote,nodes-from=0": "nodes-from=0,RequestVote=Vote,PrevLogIndex=prev",
		"AppendEntries=/raft/append,Success=OK":                   "AppendEntries=/raft/append,Success=OK",
		"Entry.Term=Epoch,Term=Term,indexes-from=1":               "",
		"LeaderID=Boss,InstallSnapshot.LeaderID=LeaderID":         "AppendEntries.LeaderID=Boss",
	} {
		assert.Equal(t, want, parse(t, settings).String())
		assert.Equal(t, want, parse(t, want).String())
	}
}

func TestASettingThatMakesNoSenseIsRefused(t *testing.T) {
	for settings, want := range map[string]string{
		"PrevLogIndex":                   "the judge's name, an equals sign and your name",
		"Success=":                       "the judge's name, an equals sign and your name",
		"Success=$OK":                    "the judge's name, an equals sign and your name",
		"PrevIndex=PrevLogIndex":         `nothing called "PrevIndex". Its name comes first`,
		"RequestVote.Entries=Log":        "nothing called",
		"nodes-from=2":                   "nodes-from is 1 or 0, not 2",
		"RequestVote=x,AppendEntries=x":  "cannot both be POST /rpc/x",
		"PrevLogIndex=P,PrevLogTerm=p":   "cannot both be called",
		"AppendEntries.Term=PrevLogTerm": "cannot both be called",
	} {
		_, err := mapping.Parse(settings)
		assert.ErrorContains(t, err, want, settings)
	}
}

const foreign = "nodes-from=0,indexes-from=0,empty-term=-1,RequestVote=/vote,AppendEntries=Push,Term=epoch,CandidateID=who,PrevLogIndex=prev,Entries=log,VoteGranted=yes,Success=ok"

// exchanges holds the same requests and replies as the store of the map foreign writes them, and as the pages do.
var exchanges = []struct{ path, request, reply, pagesPath, pagesRequest, pagesReply string }{
	{
		"/vote", `{"epoch":1,"who":"0","LastLogIndex":-1,"LastLogTerm":-1}`, `{"epoch":1,"yes":true}`,
		"/rpc/RequestVote", `{"Term":1,"CandidateID":"1","LastLogIndex":0,"LastLogTerm":0}`, `{"Term":1,"VoteGranted":true}`,
	},
	{
		"/rpc/Push", `{"epoch":3,"leader_id":2,"prev":4,"PrevLogTerm":2,"log":[{"epoch":3,"index":5,"cmd":{"index":7}},"opaque"],"LeaderCommit":-1}`, `{"epoch":3,"ok":false,"conflictIndex":0,"conflictTerm":-1}`,
		"/rpc/AppendEntries", `{"Term":3,"leader_id":3,"PrevLogIndex":5,"PrevLogTerm":2,"Entries":[{"Term":3,"index":6,"cmd":{"index":7}},"opaque"],"LeaderCommit":0}`, `{"Term":3,"Success":false,"conflictIndex":1,"conflictTerm":-1}`,
	},
	{
		"/rpc/InstallSnapshot", `{"epoch":3,"LastIncluded":{"epoch":2,"Index":99}}`, `{"epoch":3}`,
		"/rpc/InstallSnapshot", `{"Term":3,"LastIncluded":{"Term":2,"Index":100}}`, `{"Term":3}`,
	},
	{"/kv/seats", `{"epoch":1,"index":1}`, `{"ok":true}`, "/kv/seats", `{"epoch":1,"index":1}`, `{"ok":true}`},
}

// expecting returns a handler that checks a request and sends a reply.
func expecting(t *testing.T, path, request, reply string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		assert.NoError(t, err)
		assert.Equal(t, path, r.URL.Path)
		assert.JSONEq(t, request, string(body))
		w.WriteHeader(http.StatusAccepted)
		io.WriteString(w, reply)
	}
}

func TestTheJudgeHearsTheFormOfThePages(t *testing.T) {
	for _, e := range exchanges {
		w := httptest.NewRecorder()
		handler := parse(t, foreign).Handler(expecting(t, e.pagesPath, e.pagesRequest, e.pagesReply))
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodPost, e.path, strings.NewReader(e.request)))
		assert.Equal(t, http.StatusAccepted, w.Code)
		assert.JSONEq(t, e.reply, w.Body.String())
	}
}

func TestTheStoreHearsItsOwnForm(t *testing.T) {
	for _, e := range exchanges {
		store := httptest.NewServer(expecting(t, e.path, e.request, e.reply))
		defer store.Close()
		r, err := http.NewRequest(http.MethodPost, store.URL+e.pagesPath, strings.NewReader(e.pagesRequest))
		require.NoError(t, err)
		response, err := parse(t, foreign).RoundTrip(store.Client().Transport, r)
		require.NoError(t, err)
		reply, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		assert.JSONEq(t, e.pagesReply, string(reply))
	}
}

func TestAnIndexThatIsLeftOutIsTheStoresZero(t *testing.T) {
	_, body := parse(t, "indexes-from=0").RequestToPages("/rpc/AppendEntries", []byte(`{"Term":1,"Entries":[{"Term":1}]}`))
	assert.JSONEq(t, `{"Term":1,"PrevLogIndex":1,"LeaderCommit":1,"Entries":[{"Term":1}]}`, string(body))
}

func TestABodyThatIsNoObjectStaysAsItIs(t *testing.T) {
	for _, text := range []string{"", "null", "[1]", "\x08\x03", `{"epoch":`} {
		_, body := parse(t, foreign).RequestToPages("/vote", []byte(text))
		assert.Equal(t, text, string(body))
	}
}

// infer reads lines of the form "SENDER PATH REQUEST REPLY".
func infer(t *testing.T, given, lines string) mapping.Inference {
	var samples mapping.Samples
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		words := strings.Fields(line)
		samples.Add(mapping.Exchange{From: int(words[0][0] - '0'), Path: words[1], Request: []byte(words[2]), Reply: []byte(words[3])})
	}
	return samples.Infer(parse(t, given))
}

const (
	ours = `
1 /rpc/RequestVote {"Term":1,"CandidateID":1,"LastLogIndex":0,"LastLogTerm":0} {"Term":1,"Success":true}
1 /rpc/AppendEntries {"Term":1,"PrevLogIndex":0,"PrevLogTerm":0,"Entries":[{"Index":1,"Term":1}],"LeaderCommit":0} {"Term":1,"Success":true}
2 /rpc/InstallSnapshot {"Term":2,"LastIncluded":{"Index":100,"Term":1}} {"Term":2,"Success":true}`
	paper = `
1 /rpc/RequestVote {"term":1,"candidate_id":0,"last_log_index":0,"last_log_term":0} {"term":1,"vote_granted":true}
1 /rpc/AppendEntries {"term":1,"leader_id":0,"prev_log_index":0,"prev_log_term":0,"entries":[{"term":1}],"leader_commit":0} {"term":1,"success":false,"XTerm":-1,"XLen":1}
2 /rpc/InstallSnapshot {"term":2,"leader_id":1,"last_included_index":9,"last_included_term":1,"offset":0,"done":true} {"term":2}`
	lengths = `
1 /raft/vote {"cTerm":1,"cId":1,"cLogLength":0,"cLogTerm":0} {"term":1,"granted":true}
3 /raft/vote {"cTerm":2,"cId":3,"cLogLength":9,"cLogTerm":1} {"term":2,"granted":true}
1 /raft/log {"term":1,"prefixLen":0,"prefixTerm":0,"commitLength":0,"suffix":[{"term":1}]} {"term":1,"success":true}
1 /raft/log {"term":1,"prefixLen":1,"prefixTerm":1,"commitLength":1,"suffix":null} {"term":1,"success":true}`
	omitsZeros = `
1 /rpc/Raft.RequestVote {"Term":1,"LastLogIndex":-1,"LastLogTerm":-1} {"Term":1,"VoteGranted":true}
2 /rpc/Raft.RequestVote {"Term":2,"CandidateId":1,"LastLogIndex":7,"LastLogTerm":1} {"Term":2}
1 /rpc/Raft.AppendEntries {"Term":1,"PrevLogIndex":-1,"PrevLogTerm":-1,"Entries":[{"Term":1,"Idx":0}],"LeaderCommit":-1} {"Term":1,"Success":true}`
	cryptic = `
1 /rpc/RequestVote {"Term":1,"CandidateID":1,"LastLogIndex":0,"LastLogTerm":0} {"Term":1,"Success":true}
1 /rpc/AppendEntries {"Term":1,"a":5,"b":1,"Entries":[],"LeaderCommit":0} {"Term":1,"Success":true}`
)

func TestTheMapIsInferred(t *testing.T) {
	for _, c := range []struct{ lines, given, want string }{
		{ours, "", ""},
		{paper, "", "nodes-from=0"},
		{lengths, "", "RequestVote=/raft/vote,AppendEntries=/raft/log,LastLogTerm=cLogTerm,LastLogIndex=cLogLength,RequestVote.Term=cTerm," +
			"CandidateID=cId,VoteGranted=granted,LeaderCommit=commitLength,PrevLogTerm=prefixTerm,PrevLogIndex=prefixLen,Entries=suffix"},
		{omitsZeros, "", "nodes-from=0,indexes-from=0,empty-term=-1,RequestVote=Raft.RequestVote,AppendEntries=Raft.AppendEntries,Index=Idx"},
		{ours, "nodes-from=0,indexes-from=0,empty-term=-1,RequestVote=Vote,Success=OK", ""},
		{`1 /rpc/RequestVote {"Term":1,"MyIndex":7,"MyLastIndex":0,"LastLogTerm":0,"CandidateID":1} {"Term":1}`, "", "LastLogIndex=MyLastIndex"},
		{cryptic, "PrevLogTerm=b,PrevLogIndex=a", "PrevLogTerm=b,PrevLogIndex=a"},
	} {
		found := infer(t, c.given, c.lines)
		assert.Equal(t, c.want, found.Map.String())
		assert.Equal(t, c.want != c.given, found.Changes != nil, c.want)
		assert.Empty(t, found.Unreadable, c.want)
		assert.Empty(t, infer(t, c.want, c.lines).Changes, "a proposal must be final")
	}
}

func TestOnlyANameThatMayMeanSomethingElseIsDoubtful(t *testing.T) {
	for _, c := range []struct {
		ours, yours string
		doubtful    bool
	}{
		{"PrevLogIndex", "PrevIndex", false},
		{"PrevLogIndex", "NextIndex", true},
		{"LastLogIndex", "CandidateLastLogIdx", false},
		{"LastLogIndex", "LogLength", true},
		{"LeaderCommit", "LeaderCommitIndex", false},
		{"LeaderCommit", "CommitLength", true},
		{"Term", "CurrentTerm", false},
		{"Term", "TermAndFlags", true},
		{"Success", "OK", false},
		{"Success", "Rollback", true},
	} {
		found := infer(t, "", strings.ReplaceAll(ours, `"`+c.ours+`"`, `"`+c.yours+`"`))
		assert.Contains(t, found.Map.String(), c.ours+"="+c.yours)
		assert.Equal(t, c.doubtful, found.Doubtful, c.yours)
	}
	assert.False(t, infer(t, "", omitsZeros).Doubtful, "paths and numbers are seen, not guessed")
}

func TestEachChangeIsNamedWithItsSetting(t *testing.T) {
	found := infer(t, "", omitsZeros)
	assert.Subset(t, found.Changes, []string{
		"POST /rpc/Raft.RequestVote looks like RequestVote: RequestVote=Raft.RequestVote",
		"In Entry, Idx looks like Index: Index=Idx",
		"The node with ID=1 calls itself 0: nodes-from=0",
		"The first entry comes after index -1: indexes-from=0",
	})
	assert.Equal(t, []raftwatch.Kind{raftwatch.InstallSnapshot}, found.Unseen)
}

func TestWhatCannotBeGuessedIsNamedWithItsSetting(t *testing.T) {
	for lines, want := range map[string]string{
		cryptic:                      `AppendEntries has no field PrevLogIndex, but it has "a", "b". If one of these is right, add it to MAP: PrevLogIndex=a or PrevLogIndex=b`,
		`1 /raft {"type":"vote"} {}`: `No message is called RequestVote. Your nodes send "/raft". If one of these is right, add it to MAP: RequestVote=/raft`,
		`1 /rpc/RequestVote gob gob`: "POST /rpc/RequestVote cannot be read as RequestVote: it is not a JSON object.",

		`1 /rpc/InstallSnapshot {"Term":1,"Snapshot":{"Index":9,"Term":1}} {"Term":1}`: "POST /rpc/InstallSnapshot cannot be read as InstallSnapshot: " +
			"it does not say at which index the snapshot ends. If one of these is right, add it to MAP: LastIncluded=Snapshot",
		`1 /rpc/AppendEntries {"Term":1} {"Term":1,"Err":2}`: `AppendEntriesReply has no field Success that is true or false, but it has "Err". Add that field to your reply.`,
	} {
		found := infer(t, "", lines)
		assert.Contains(t, found.Unreadable, want)
		assert.Empty(t, found.Changes)
	}
}
