package judge

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/mistakes"
)

// noChallenge stands for stage 08 itself, where the name of a challenge stands for our answer to it.
const noChallenge = ""

// wrongStore returns a program that makes the mistakes that its arguments name, and no others. It is
// built on our answer to a challenge. The names are in switches and in testdata/wrong.
func wrongStore(t testing.TB, challenge string) string {
	return buildOnce(t, "wrong store "+challenge, func(program string) {
		dir := filepath.Join(t.TempDir(), "mine")
		if challenge == noChallenge {
			require.NoError(t, mistakes.WriteStage08(repository(t), dir, switches[challenge]...))
		} else {
			require.NoError(t, mistakes.WriteAnswer(repository(t), dir, challenge, switches[challenge]...))
		}
		require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "wrong"))))
		runGo(t, dir, "build", "-buildvcs=false", "-o", program)
	})
}

func replacing(file, old, with string) mistakes.Change {
	return mistakes.Change{File: file, Old: old, New: with}
}

func inserting(file, text, before string) mistakes.Change {
	return replacing(file, before, text+before)
}

// switches holds the changes that let an argument switch on a mistake, by the challenge that they build on.
var switches = map[string][]mistakes.Change{
	noChallenge: {
		replacing("main.go", "NewNode()", "newWrongNode()"),
		replacing("main.go", "n.Execute", "n.executeWrongly"),
		replacing("http.go", "var server http.Server", "server := http.Server{Handler: http.HandlerFunc(serveWrongly)}"),
		inserting("http.go", `if wrong("does-not-drain") { return }; `, "must(server.Shutdown("),
		replacing("http.go", `"POST /rpc/"`, `choose("has-its-own-messages", "POST /rpc/", "POST /own/")`),
		replacing("http.go", `addr+"/rpc/"`, `addr+choose("has-its-own-messages", "/rpc/", "/own/")`),
		replacing("session.go", "return last.Result", "return answerRetry(cmd, last.Result)"),

		inserting("wal.go", "padToLimit(l.file, entries); ", "_, err := l.file.Write("),
		replacing("wal.go", "l.file.Sync()", "syncLog(l.file)"),
		replacing("wal.go", "must(file.Truncate(int64(whole)))", `if !wrong("keeps-a-torn-tail") { must(file.Truncate(int64(whole))) }`),
		replacing("wal.go", "data = cutAtHole(data)", "data = repairWrongly(data)"),
		inserting("wal.go", "l.joinSnapshotFile(); ", "return l\n"),
		inserting("wal.go", "if l.truncateInPlace(index) { return }; ", "l.Replace(l.entries[:"),
		replacing("wal.go", `replaceFile("wal", toJSON(entries...))`, "replaceLog(entries)"),
		replacing("wal.go", "must(os.WriteFile(", "if replaceWrongly(name, data) { return }; must(writeTemporary("),
		replacing("wal.go", "os.Rename(", "renameWrongly("),
		inserting("wal.go", "if skipsSync(name) { return }; ", "file, err := os.Open(name)"),
		replacing("election.go", `readFile("vote")`, "readVote()"),
		inserting("replication.go", "defer beginAppend()(); ", "if !n.follow(args.Term) {"),
		replacing("snapshot.go", "n.log.Replace([]Entry{args.LastIncluded})", "installing = true; n.log.Replace([]Entry{args.LastIncluded}); installing = false"),
		inserting("snapshot.go", `wrong("never-compacts") || `, "n.commitIndex-n.log.First().Index < snapshotEvery"),

		inserting("replication.go", `if wrong("quorum-is-everybody") { return nodes }; if wrong("quorum-is-two") { return 2 }; `, "return nodes/2 + 1"),
		inserting("replication.go", `if wrong("never-goes-back") { return }; `, "step := minStep"),
		inserting("replication.go", `if wrong("sends-no-snapshot") { return }; `, "n.sendSnapshot(p)"),
		inserting("replication.go", `if wrong("accepts-a-gap") && args.PrevLogIndex > n.log.Last().Index { return Reply{n.currentTerm, true} }; `, "if !n.log.Has(args.PrevLogIndex,"),
		inserting("replication.go", `if wrong("late-message-truncates") && len(args.Entries) > 0 { n.log.Truncate(max(args.PrevLogIndex, n.log.First().Index) + 1) }; `, "for i, e := range args.Entries {"),
		replacing("replication.go", "n.log.At(index).Term == n.currentTerm", `(wrong("commits-an-earlier-term") || n.log.At(index).Term == n.currentTerm)`),
		inserting("replication.go", "sent := time.Now(); ", "term := n.currentTerm"),
		inserting("replication.go", "if ok && n.role == leader { lastConfirmed = sent }; ", "return reply, ok && n.currentTerm == term"),

		inserting("election.go", "hasFollowed, lastConfirmed = true, time.Time{}; ", "n.role = follower // a candidate"),
		inserting("election.go", `if wrong("never-succeeds-a-leader") && hasFollowed { return }; `, "n.role = candidate"),
		inserting("election.go", `!wrong("compares-logs-by-length") && `, "args.LastLogTerm != last.Term"),
		replacing("election.go", "nil, term, votedFor)", `nil, term, choose("forgets-its-vote", votedFor, 0))`),
	},
	challenge.PreVote: {
		inserting("pre-vote.go", `!wrong("helps-to-depose-its-leader") && `, "time.Since(n.leaderSeen) < electionTimeout"),
		replacing("pre-vote.go", "Reply{Term: n.currentTerm,", `Reply{Term: choose("hides-its-term", n.currentTerm, min(n.currentTerm, args.Term-1)),`),
		inserting("pre-vote.go", `if wrong("heartbeats-after-stepping-down") { steppedDownIn = n.currentTerm }; `, "n.role = follower"),
		replacing("replication.go", "if n.role != leader {\n\t\treturn\n", "if n.role != leader && n.currentTerm != steppedDownIn {\nreturn\n"),
		inserting("replication.go", "if n.currentTerm == steppedDownIn { n.role = leader }; ", "p.answered = time.Now()"), // or a hiccup would stop the cluster
	},
	challenge.Reads: {
		inserting("reads.go", `if wrong("reads-before-its-first-commit") && !upToDate { return n.store.Apply(cmd) }; `, "if upToDate &&"),
		inserting("election.go", `if wrong("appends-no-entry-of-its-own") { return }; `, "defer n.log.Append("),

		// The late reply also confirms the next read, so it does not matter which of the two arrives first.
		inserting("replication.go", "sent := time.Now(); ", "term, reads :="),
		inserting("replication.go", `if wrong("late-reply-confirms") && time.Since(sent) > electionTimeout*3/4 { reads = n.reads + 1 }; `, "p.confirmed = max("),
		replacing("http.go", "Timeout: time.Second", `Timeout: choose("late-reply-confirms", time.Second, time.Minute)`),
	},
}
