package replication_test

// These tests hold for any right replication, however it packs, orders and times its messages. They
// judge exercise 5.9.

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

func TestFollowersGetTheLog(t *testing.T) {
	w := newTrial(t, 1)
	w.Turn(w.n1, script.Fill(3, 10)...)
	w.agree(w.n1, "sendEntries sends the entries in an AppendEntries, and handleAppendEntries adds them to the log.")
	w.must(w.n2.Replication.Leader() == 1, "n2 has n1's log but does not know that n1 leads.\nPass the term to ObserveTerm, then set r.heard.")
}

func TestALeaderIsNeverSilent(t *testing.T) {
	w := newTrial(t, 1)
	for range 10 {
		w.sent = nil
		w.run(silence + tick)
		for _, id := range w.n1.Others() {
			heard := slices.ContainsFunc(w.sent, func(m node.Message) bool { return m.To == id })
			w.must(heard, "%v has heard nothing for more than %v and cannot tell n1 from a dead leader.\nWithout entries to send, send a heartbeat.", id, silence)
		}
		w.must(len(w.sent) < 50, "An idle cluster sent %d messages in %v.\nA heartbeat waits for its time, not for an answer.", len(w.sent), silence+tick)
	}
}

func TestAWriteIsAnsweredOnceAQuorumHasIt(t *testing.T) {
	for acks := 1; acks <= 3; acks++ {
		w := newTrial(t, acks)
		for i, fault := range []string{"heal", "crash n3", "crash n2"} {
			disks := 3 - i
			w.do(fault)
			write := w.write(w.n1)
			w.run(2 * tick)
			if disks >= acks {
				w.must(write.ok(), "A write needs %d disks, and %d are up, but its client is still waiting.\nSend new entries without waiting for a heartbeat, and count the leader's disk, too.", acks, disks)
				continue
			}
			w.run(aWhile)
			w.must(!write.ok(), "A write needs %d disks. It was acknowledged with only %d up.\nCount what the followers have acknowledged, not what was sent.", acks, disks)
		}
	}
}

func TestFollowersApplyWhatIsCommittedAndNoMore(t *testing.T) {
	w := newTrial(t, 3)
	write := w.write(w.n1)
	w.run(3 * silence)
	w.must(write.ok() && w.n2.LastApplied == write.At.Index, "Every disk has the write, and n2 has not applied it.\nA heartbeat, too, says how far the log is committed.")
	w.do("crash n3")
	w.write(w.n1)
	w.run(3 * silence)
	w.must(w.n2.LastApplied == write.At.Index, "n2 has applied an entry that n1 has not committed.\nCommit no further than AppendEntries.LeaderCommit.")
}

func TestLostMessagesAreMadeUpFor(t *testing.T) {
	for _, more := range []int{0, 2} {
		w := newTrial(t, 2)
		w.do("cut n3")
		for range 5 {
			w.write(w.n1)
			w.run(tick)
		}
		w.do("heal")
		w.Turn(w.n1, script.Fill(more, 10)...)
		w.agree(w.n1, "A follower that lacks Prev refuses and says where to resume, and the leader goes back there.")
	}
}

func TestALateMessageTakesNothingBack(t *testing.T) {
	w := newTrial(t, 2)
	for range 3 {
		w.write(w.n1)
		w.run(silence)
	}
	last := w.n2.Log.Last()
	for _, m := range slices.Clone(w.sent) {
		w.arrive(m)
		w.must(w.n2.Log.Last() == last, "n2 had acknowledged %v. An old message came again, and now its log ends at %v.\nSkip the entries that the log has, and cut only where an entry differs.", last, w.n2.Log.Last())
	}
	w.write(w.n1)
	w.agree(w.n1, "An old answer must not stop the leader.")
}

// A write needs all three disks. n2 acknowledges it and loses it, and only then does n3 get it.
func TestEntriesThatAFollowerHasLostDoNotCount(t *testing.T) {
	for _, loss := range []string{"wipe n2", "rot n2"} {
		w := newTrial(t, 3)
		had := w.n1.Log.Last().Index
		w.do("cut n3")
		write := w.write(w.n1)
		w.run(2 * silence)
		old := slices.Clone(w.sent)
		w.do(loss, "restart n2")
		w.upTo(had)
		w.do("heal") // n1 listens to a new disk only once n3 has answered, too
		w.run(8 * silence)
		w.do("cut n2")
		w.InFlight, w.network = nil, nil
		if loss == "wipe n2" {
			w.again(w.n2, w.n1, old)
		}
		w.run(aWhile)
		w.must(!write.ok(), "After “%s”, n2 told n1 that it lacks the write. n1 counted it all the same.\nA refusal takes MatchIndex back, and Contact goes by AppendEntriesReply.Sent.", loss)
		w.do("heal")
		w.agree(w.n1, "n2 must get again what it has lost.")
		w.must(write.ok(), "All three disks have the write again, and its client is still waiting.")
	}
}

func TestAFollowerThatDoesNotAnswerIsSentOneBatch(t *testing.T) {
	const batch, size = 4000, 500
	w := newTrial(t, 2)
	w.n1.Replication.Batch = batch
	had := w.n3.Log.Last().Index
	w.Say("(the answers of n3 are lost)")
	w.network = func(m *node.Message) bool { return m.From != 3 }
	for range 20 {
		w.Turn(w.n1, script.Fill(3, size)...)
		w.run(tick)
	}
	got := int(w.n3.Log.Last().Index-had) * size
	w.must(got <= 2*batch, "n3 has not answered and was sent %d bytes of entries, although r.Batch is %d.\nA slow follower would be buried. Count the bytes that are unanswered, and stop at about r.Batch.", got, batch)
	w.network = nil
	w.agree(w.n1, "An answer makes room for more entries.")
}

// diverged returns a cluster that n2 leads. n1 is cut off, still believes that it leads, and has a
// write of its own.
func diverged(t *testing.T) (w *trial, write *outcome) {
	w = newTrial(t, 2)
	w.do("cut n1")
	write = w.write(w.n1)
	w.Turn(w.n1, script.Fill(3, 10)...)
	w.do("promote n2")
	w.write(w.n2)
	w.run(aWhile)
	return w, write
}

func TestALaterTermFencesTheOldLeader(t *testing.T) {
	w, write := diverged(t)
	last := w.n3.Log.Last()
	w.do("heal", "cut n1 n2")
	own := replication.AppendEntries{Term: w.n1.Term, Prev: w.n1.Log.At(1), Entries: w.n1.From(2, 1<<20), LeaderLast: w.n1.Log.Last().Index, Sent: w.Now}
	w.forge(1, 3, own)
	w.must(w.n3.Log.Last() == last, "n3 follows n2 and has taken entries from n1, which was replaced.\nRefuse an AppendEntries from an earlier term.")
	w.run(aWhile)
	w.must(!w.n1.Leads && !write.ok(), "n3 has told n1 of a later term, and n1 still leads.\nPass the term of every AppendEntriesReply to ObserveTerm.")
}

func TestAnEndThatTheLeaderLacksIsCutOff(t *testing.T) {
	w, write := diverged(t)
	w.do("heal")
	w.agree(w.n2, "Where the logs have different entries at one index, the follower's must go, with all that follow.")
	w.must(write.answered && !write.ok(), "n1's write was cut off, so its client must get an error.")
}

func TestAFollowerCommitsOnlyWhatItHasCompared(t *testing.T) {
	w, _ := diverged(t)
	shared := w.n1.Log.At(1)
	heartbeat := replication.AppendEntries{Term: w.n2.Term, Prev: shared, LeaderCommit: w.n2.CommitIndex, LeaderLast: w.n2.Log.Last().Index, Sent: w.Now}
	w.do("heal")
	w.forge(2, 1, heartbeat)
	w.must(w.n1.CommitIndex <= shared.Index, "A heartbeat showed that the logs agree up to %v, and n1 has committed entries of its own beyond that.\nCommit no further than the message goes.", shared)
}

// n2 has entries from n1's first term. n1 has to cut them off, leads again, and writes at the same
// indexes.
func TestWhatALeaderKnewInAnEarlierTermDoesNotCount(t *testing.T) {
	w := newTrial(t, 2)
	w.do("cut n3")
	w.Turn(w.n1, script.Fill(5, 10)...)
	w.run(2 * silence)
	old := slices.Clone(w.sent)
	w.do("heal", "cut n2", "promote n3")
	w.run(aWhile)
	w.do("cut n3", "promote n1")
	write := w.write(w.n1)
	w.run(silence)
	w.must(!write.ok(), "Only n1 has the write, and it was acknowledged.\nA new leader knows nothing about its followers: forget MatchIndex in BecomeLeader.")
	w.again(w.n2, w.n1, old)
	w.must(!write.ok(), "Only n1 has the write, and it was acknowledged.\nAn AppendEntriesReply from an earlier term is about other entries: ignore it.")
}

// This is figure 8 of the Raft paper.
func TestAnEntryOfAnEarlierTermIsNotCommittedByCounting(t *testing.T) {
	w := newTrial(t, 2)
	w.do("cut n1", "cut n2")
	w.write(w.n1)
	old := w.n1.Log.Last()
	w.do("promote n2", "crash n2", "heal")
	w.Turn(w.n1, func() { w.n1.Replication.ObserveTerm(old.Term.Next(2)) })
	w.do("promote n1")
	w.upTo(old.Index)
	w.run(aWhile)
	w.must(w.n1.CommitIndex < old.Index, "n1 has committed %v because two disks have it. But n2 has a later entry at that index: if n2 leads, it cuts the other off.\nCommit by counting only an entry of the leader's own term.", old)
	w.network = nil
	w.run(aWhile)
	w.must(w.n1.CommitIndex > old.Index, "Two disks have the first entry of n1's term, and it is not committed.")
}

func TestANewLeaderShowsEveryAcknowledgedWrite(t *testing.T) {
	for _, change := range [][]string{{"crash n1", "promote n2"}, {"crash n1", "restart n1"}} {
		w := newTrial(t, 2)
		w.network = func(m *node.Message) bool { // the followers do not hear of the commit
			a, _ := m.Body.(replication.AppendEntries)
			return a.LeaderCommit < 2
		}
		write := w.write(w.n1)
		w.run(2 * tick)
		w.do(change...)
		w.network = nil
		i := slices.IndexFunc(w.Members, func(m *script.Member) bool { return m.Node != nil && m.Leads })
		w.must(i >= 0, "Nobody leads after %q.\nA node can be promoted only if it has got some of the log.", change)
		leader := w.Members[i]
		read := w.read(leader, replication.Leader, node.Position{})
		w.run(aWhile)
		w.must(read.ok() && read.At.Index >= write.At.Index, "The write at %v was acknowledged, and a read at the new leader got %+v.\nA read waits until the entry with which the leader began is applied.", write.At, read.ReadResult)

		read = w.read(w.n3, replication.Leader, node.Position{})
		w.must(errors.Is(read.Err, replication.NotLeader(leader.ID)), "n3 does not lead, so a read at level leader must get NotLeader with the node that does. It got %+v.", read.ReadResult)
	}
}

func TestASessionNeverSeesTimeRunBackwards(t *testing.T) {
	w := newTrial(t, 2)
	w.do("cut n3")
	write := w.write(w.n1)
	w.run(2 * silence)
	read := w.read(w.n3, replication.Session, write.At)
	w.must(!read.answered, "n3 is behind a client that has seen %v, and it answered %+v.\nThe client must wait.", write.At, read.ReadResult)
	w.run(3 * aWhile)
	w.must(errors.Is(read.Err, replication.ErrNotYet), "The read's deadline is over, and its client has not got ErrNotYet.")

	read = w.read(w.n3, replication.Session, write.At)
	w.do("heal")
	w.network = func(m *node.Message) bool {
		if a, ok := m.Body.(replication.AppendEntries); ok {
			a.LeaderCommit = min(a.LeaderCommit, write.At.Index-1)
			m.Body = a
		}
		return true
	}
	w.run(aWhile / 2)
	w.must(!read.answered, "n3 has %v in its log but has not applied it, and it answered %+v.\nThe client must wait.", write.At, read.ReadResult)
	w.network = nil
	w.run(aWhile / 2)
	w.must(read.ok() && read.At == write.At, "n3 has applied what the client has seen, and the client got %+v.", read.ReadResult)
}

func TestAClientIsToldIfWhatItSawHasVanished(t *testing.T) {
	w := newTrial(t, 1)
	w.do("cut n1")
	lost := w.write(w.n1)
	w.do("promote n2")
	kept := w.write(w.n2)
	w.run(aWhile)
	read := w.read(w.n2, replication.Session, lost.At)
	w.must(errors.Is(read.Err, replication.ErrVanished), "A client has seen %v, and n2 has a different entry there, from a later term. The client must get ErrVanished; it got %+v.", lost.At, read.ReadResult)

	read = w.read(w.n1, replication.Session, kept.At)
	w.must(!read.answered, "A client has seen %v. It is n1 that is behind, and it answered %+v.\nThe client must wait.", kept.At, read.ReadResult)
	w.do("heal")
	w.run(aWhile)
	w.must(read.ok() && read.At == kept.At, "n1 has caught up, and the client got %+v.", read.ReadResult)
	w.must(w.n1.Guard.Alarm() != "", "n1 has cut off an entry that was committed, and it raises no alarm.\nTruncate with r.Rewind, which records the loss.")
}

// n2 has shown a write and restarts. All it hears at first is an old message.
func TestAFollowerThatRestartsShowsNothingOlder(t *testing.T) {
	w := newTrial(t, 2)
	old := slices.Clone(w.sent)
	write := w.write(w.n1)
	w.run(3 * silence)
	w.do("crash n2")
	w.write(w.n1)
	w.run(3 * silence)
	w.do("restart n2", "cut n2")
	read := w.read(w.n2, replication.Stale, node.Position{})
	last := w.n1.Log.Last()
	w.forge(1, 2, replication.AppendEntries{Term: last.Term, Prev: last, LeaderCommit: last.Index, LeaderLast: last.Index, Sent: w.Now})
	w.again(w.n1, w.n2, old)
	w.do("heal")
	w.run(aWhile)
	w.must(read.ok() && read.At.Index >= write.At.Index, "n2 had applied %v before it restarted, and then a read got %+v.\nWait until everything is applied that the leader has called committed, even in a message that was refused.", write.At, read.ReadResult)
}

func TestAStaleReadSaysHowOldItIs(t *testing.T) {
	w := newTrial(t, 3)
	read := w.read(w.n2, replication.Stale, node.Position{})
	w.must(read.ok() && read.Behind == 0 && read.Age <= 2*silence, "n2 is up to date, and a read got %+v.", read.ReadResult)

	old := slices.Clone(w.sent)
	w.do("crash n3")
	w.Turn(w.n1, script.Fill(2, 10)...)
	w.run(2 * silence)
	w.again(w.n1, w.n2, old)
	read = w.read(w.n2, replication.Stale, node.Position{})
	w.must(read.ok() && read.Behind == 2, "n2 has heard of two entries that it has not applied, and a read got %+v.\nBehind counts up to the highest AppendEntries.LeaderLast so far.", read.ReadResult)

	w.do("cut n2")
	w.run(aWhile)
	read = w.read(w.n2, replication.Stale, node.Position{})
	w.must(read.ok() && read.Age >= aWhile-tick && read.Age < 2*time.Second, "n2 has heard nothing for a second, and a read got %+v.\nAge is the time since the node last knew that it was up to date.", read.ReadResult)
}

func TestAFullDiskTakesNoEntries(t *testing.T) {
	w := newTrial(t, 2)
	last := w.n3.Log.Last()
	w.do("disk n3 full")
	w.run(tick)
	w.write(w.n1)
	w.run(aWhile)
	w.must(w.n3.Log.Last() == last, "n3 has a full disk and has written to it.\nAppend only the entries of the message: the guard has removed them.")
	w.sent = nil
	w.run(4 * silence)
	for _, m := range w.sent {
		a, _ := m.Body.(replication.AppendEntries)
		w.must(len(a.Entries) == 0, "n3 says that its disk is full, and n1 goes on sending it entries.\nSend only heartbeats to a follower that is Paused.")
	}
	w.must(w.n1.Replication.Followers[1].Paused, "n3 says that its disk is full, and it is not Paused.\nLeave that field to the guard.")
	w.do("disk n3 free")
	w.agree(w.n1, "n3 has space again.")
}

func TestAnotherClusterIsRefused(t *testing.T) {
	w := newTrial(t, 2)
	w.write(w.n1)
	w.run(2 * silence)
	last := w.n2.Log.Last()
	w.do("wipe n1", "restart n1 new")
	w.Turn(w.n1, script.Fill(3, 10)...)
	write := w.write(w.n1)
	w.run(aWhile)
	w.must(w.n2.Log.Last() == last && !write.ok(), "n1 has begun another cluster, and n2 has mixed the two logs.")
	w.must(w.n1.Guard.Alarm() != "" && w.n2.Guard.Alarm() != "", "n1 and n2 are of different clusters, and both must raise the alarm.")
}

func TestALogIsTornUntilItHasCaughtUp(t *testing.T) {
	w := newTrial(t, 2)
	for range 2 {
		w.write(w.n1)
		w.run(silence)
	}
	w.agree(w.n1, "n2 needs a log before it can lose the end of it.")
	w.do("rot n2", "restart n2")
	require.True(t, w.n2.Torn)
	w.upTo(w.n2.Log.Last().Index)
	w.run(4 * silence)
	w.must(w.n2.Torn, "n2 still lacks an entry that it had acknowledged, and its log counts as whole.\nSend the leader's last index in LeaderLast, and acknowledge only as far as the message goes.")
	w.network = nil
	w.agree(w.n1, "n2 must get again what it has lost.")
	w.must(!w.n2.Torn, "n2 has everything that its leader has, and its log still counts as torn.\nSend the leader's last index in LeaderLast.")
}

func TestALeaderWithoutALeaseAsksBeforeItAnswers(t *testing.T) {
	w := newTrial(t, 2)
	w.n1.Replication.ConfirmReads = true
	old := slices.Clone(w.sent)
	w.do("cut n1")
	read := w.read(w.n1, replication.Leader, node.Position{})
	w.again(w.n2, w.n1, old)
	w.run(2 * silence)
	w.must(!read.answered, "Nobody has followed n1 since the read came, and n1 has answered it. Another node may lead by now.\nContact goes by AppendEntriesReply.Sent, not by when an answer arrives.")
	w.do("heal")
	w.run(3 * silence)
	w.must(read.ok(), "A quorum has followed n1 since the read came, and its client is still waiting.\nContact is the latest Sent that a follower has repeated.")
}
