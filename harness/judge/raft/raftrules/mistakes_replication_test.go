package raftrules

import (
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// withoutElections makes the node one of stages 05 and 06, where node 1 leads.
func withoutElections(n *raft) {
	n.do.tick = func() {}
	n.do.start = func() {
		n.start()
		if n.id == 1 {
			n.lead()
		}
	}
}

// refuseIf makes a follower refuse the messages that wrong picks.
func refuseIf(wrong func(n *raft, a appendArgs) bool) func(*raft) {
	return func(n *raft) { n.do.matches = func(a appendArgs) bool { return !wrong(n, a) && n.matches(a) } }
}

// acceptIf makes a follower accept the messages that wrong picks.
func acceptIf(wrong func(n *raft, a appendArgs) bool) func(*raft) {
	return func(n *raft) { n.do.matches = func(a appendArgs) bool { return wrong(n, a) || n.matches(a) } }
}

// truncateIf makes a follower end its log with each message that wrong picks.
func truncateIf(wrong func(a appendArgs) bool) func(*raft) {
	return func(n *raft) {
		n.do.store = func(a appendArgs) {
			n.store(a)
			if wrong(a) {
				n.replaceFrom(a.end() + 1)
			}
		}
	}
}

// commitIf makes a leader commit the entries that wrong picks, and no others.
func commitIf(wrong func(n *raft, index int) bool) func(*raft) {
	return func(n *raft) { n.do.mayCommit = func(index int) bool { return wrong(n, index) } }
}

// answerAppends makes the node answer each AppendEntries that has entries with wrong.
func answerAppends(wrong func(*raft, http.ResponseWriter)) func(*raft) {
	return func(n *raft) {
		n.do.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			const longerThanAHeartbeat = 110
			if r.ContentLength > longerThanAHeartbeat {
				wrong(n, w)
				return
			}
			n.ServeHTTP(w, r)
		})
	}
}

// skipCoveredMessages makes a follower accept a message that begins before its snapshot ends, and take none of it.
func skipCoveredMessages(n *raft) {
	n.do.store = func(a appendArgs) {
		if a.PrevLogIndex >= n.firstIndex() {
			n.store(a)
		}
	}
}

func answerBeforeCommit(n *raft) {
	n.do.propose = func(command entry, client chan int) {
		n.propose(command, client)
		n.answerAll(http.StatusOK)
	}
}

var replicationMistakes = map[string][]mistake{
	"a follower keeps what it acknowledges": {
		{"entries are refused", "refused entries after 0, although", refuseIf(func(_ *raft, a appendArgs) bool { return len(a.Entries) > 0 })},
		{"the last entry is dropped", "acknowledged entry 2@100, but no longer has it", func(n *raft) {
			n.do.store = func(a appendArgs) {
				a.Entries = a.Entries[:max(0, len(a.Entries)-1)]
				n.store(a)
			}
		}},
		{"the log is not saved", "but does not have it after a restart", func(n *raft) { n.do.saveLog = func() {} }},
		{"it cannot read its own log", "did not start: it has panicked", func(n *raft) {
			if len(n.disk.log) > 1 {
				n.do.start = func() { panic("bad log") }
			}
		}},
		{"it never replies", "does not reply to this AppendEntries", answerAppends(func(n *raft, _ http.ResponseWriter) { <-n.ctx.Done() })},
		{"it hangs up", "hung up on this AppendEntries", answerAppends(func(*raft, http.ResponseWriter) { panic(http.ErrAbortHandler) })},
		{"it replies with an error", "with HTTP 500 “no such field”", answerAppends(func(_ *raft, w http.ResponseWriter) { http.Error(w, "no such field", 500) })},
		{"it replies without JSON", "which the judge cannot read", answerAppends(func(_ *raft, w http.ResponseWriter) { w.Write([]byte("ok")) })},
	},
	"a log has no gaps": {
		{"index 0 is missing", "refused a heartbeat after entry 0", refuseIf(func(_ *raft, a appendArgs) bool { return a.end() == 0 })},
		{"heartbeats are not checked", "after entry 2, although its log is empty", acceptIf(func(_ *raft, a appendArgs) bool { return len(a.Entries) == 0 })},
		{"entries are not checked", "accepted entry 3, although", acceptIf(func(_ *raft, a appendArgs) bool { return len(a.Entries) > 0 })},
	},
	"a duplicate message is appended only once": {
		{"an overlapping message is skipped", "lacks entry 3", func(n *raft) {
			n.do.store = func(a appendArgs) {
				if a.PrevLogIndex == n.lastIndex() {
					n.store(a)
				}
			}
		}},
		{"everything is appended", "claims to have an entry 4", func(n *raft) {
			n.do.store = func(a appendArgs) { n.replaceFrom(n.lastIndex()+1, a.Entries...) }
		}},
		{"the new entry's place goes to an old one", "has entry 1 twice", func(n *raft) {
			n.do.store = func(a appendArgs) {
				if missing := a.end() - n.lastIndex(); missing > 0 {
					n.replaceFrom(n.lastIndex()+1, a.Entries[:missing]...)
				}
			}
		}},
	},
	"a delayed message does not truncate the log": {
		{"a message from the start truncates", "after a late message with entry 1", truncateIf(func(a appendArgs) bool { return a.PrevLogIndex == 0 })},
		{"a message from the middle truncates", "after a late message with entry 2", truncateIf(func(a appendArgs) bool { return a.PrevLogIndex > 0 })},
		{"a heartbeat truncates", "after a late heartbeat", truncateIf(func(a appendArgs) bool { return len(a.Entries) == 0 })},
	},
	"a follower commits only what it has": {
		{"it commits what it lacks", "has panicked", func(n *raft) { n.do.learnCommit = func(a appendArgs) { n.commit(a.LeaderCommit) } }},
		{"it refuses such entries", "refused entry 1, because", refuseIf(func(_ *raft, a appendArgs) bool { return a.LeaderCommit > a.end() })},
		{"it refuses such a heartbeat", "refused a heartbeat, because", refuseIf(func(_ *raft, a appendArgs) bool { return a.LeaderCommit > a.end() && len(a.Entries) == 0 })},
	},
	"the leader sends its entries until they arrive": {
		{"nothing is sent", "answered a write as the leader, but never replicated it", func(n *raft) {
			withoutElections(n)
			n.followers = nil
		}},
		{"only heartbeats are sent", "sends heartbeats, but no entry", func(n *raft) {
			withoutElections(n)
			n.do.replicate = func(*follower) {}
		}},
		{"an entry is sent once", "does not send a write to both followers", func(n *raft) {
			sent := map[*follower]bool{}
			n.do.replicate = func(f *follower) {
				if !sent[f] {
					sent[f] = true
					n.replicate(f)
				}
			}
		}},
		{"only the first follower gets entries", "does not send a write to both followers", sendOnlyTo(0)},
		{"only the second follower gets entries", "does not send a write to both followers", sendOnlyTo(1)},
	},
	"the leader decrements nextIndex after a rejection": {
		{"a refusal is ignored", "never sends entry 1", func(n *raft) {
			n.do.onAppendReply = func(f *follower, a appendArgs, r reply) {
				if r.Success {
					n.onAppendReply(f, a, r)
				}
			}
		}},
	},
	"one disk is not enough": {
		{"the leader does not wait", "says that entry 1 is committed, although no follower", commitIf(func(*raft, int) bool { return true })},
		{"the client is answered at once", "told a client that its write is done, although no follower", answerBeforeCommit},
	},
	"two disks of three are enough": {
		{"the leader waits for everybody", "does not answer a write, although", commitIf(func(n *raft, index int) bool { return n.copies(index) > len(n.followers) })},
	},
	"the leader counts only what it has sent": {
		{"a reply acknowledges the whole log", "was sent before that entry existed", func(n *raft) {
			n.do.onAppendReply = func(f *follower, _ appendArgs, r reply) {
				n.onAppendReply(f, appendArgs{PrevLogIndex: n.lastIndex()}, r)
			}
		}},
		{"only the first write is sent", "accepts a write as the leader, but never replicates it", func(n *raft) {
			n.do.replicate = func(f *follower) {
				if f.matchIndex == 0 {
					n.replicate(f)
				}
			}
		}},
	},
	"an entry is committed while later ones wait": {
		{"only the last entry is counted", "does not commit entry 2", commitIf(func(n *raft, index int) bool { return index == n.lastIndex() && n.mayCommit(index) })},
	},
	"a follower that lags gets every entry, large or small": {
		{"an entry that does not fit is skipped", "leaves out entry", batchOf(func(fit []entry) []entry { return fit })},
		{"the others are numbered anew", "bytes before", batchOf(func(fit []entry) []entry {
			for i := range fit {
				fit[i].Index = fit[0].Index + i
			}
			return fit
		})},
		{"a large entry never fits", "does not answer a large write", limitMessages(100 * kibibyte)},
		{"a large entry never fits, and its client is told", "commits nothing after some large writes", both(limitMessages(100*kibibyte), func(n *raft) {
			n.every(time.Second, func() { n.do.releaseClients() })
		})},
		{"a long tail never fits", "never sends all its entries", limitMessages(700 * kibibyte)},
	},

	"compaction keeps uncommitted entries": {
		{"the rest is dropped", "after entry 200 was committed", func(n *raft) {
			n.do.compact = func() {
				n.compact()
				n.log = n.log[:1]
			}
		}},
		{"the rest is not saved", "was committed and it was restarted", func(n *raft) {
			n.do.compact = func() {
				n.compact()
				n.disk.log = n.disk.log[:1]
			}
		}},
	},
	"the leader sends a snapshot after compaction": {
		{"it stops before the cut", "stops answering writes", commitIf(func(n *raft, index int) bool { return index < 50 && n.mayCommit(index) })},
		{"no snapshot is sent", "sends no snapshot", func(n *raft) { n.do.sendSnapshot = func(*follower) {} }},
		{"its last entry is a number", "a message that the judge cannot read. InstallSnapshot", func(n *raft) {
			n.do.sendSnapshot = func(f *follower) {
				n.call(f, raftwatch.InstallSnapshot, map[string]int{"Term": n.term, "LastIncluded": 7})
			}
		}},
		{"its name is misspelt", `it sends POST "/rpc/SendSnapshot"`, func(n *raft) {
			n.do.sendSnapshot = func(f *follower) { n.call(f, "SendSnapshot", snapshotArgs{Term: n.term, LastIncluded: n.log[0]}) }
		}},
		{"it does not say where it ends", "says that its snapshot ends at 0", func(n *raft) {
			n.do.sendSnapshot = func(f *follower) { n.call(f, raftwatch.InstallSnapshot, snapshotArgs{Term: n.term}) }
		}},
		{"it is sent once", "although the first one was lost", func(n *raft) {
			sent := false
			n.do.sendSnapshot = func(f *follower) {
				if !sent {
					sent = true
					n.sendSnapshot(f)
				}
			}
		}},
		{"the reply to a snapshot is ignored", "does not continue with the entries after its snapshot", func(n *raft) {
			n.do.sendSnapshot = func(f *follower) { n.sendSnapshot(&follower{addr: f.addr}) }
		}},
	},
	"a follower just behind the snapshot receives it": {
		{"that one case is left out", "to a follower that lacks just the last entry", func(n *raft) {
			n.do.sendSnapshot = func(f *follower) {
				if f.nextIndex == 1 {
					n.sendSnapshot(f)
				}
			}
		}},
		{"it gets the entries after the cut instead", "to a follower that lacks just the last entry", func(n *raft) {
			n.do.sendSnapshot = func(f *follower) {
				if f.matchIndex == 0 {
					n.sendSnapshot(f)
				} else {
					n.call(f, raftwatch.AppendEntries, n.nextAppend(&follower{nextIndex: n.firstIndex() + 1}))
				}
			}
		}},
	},
	"a snapshot replaces the log and the store": {
		{"it is refused", "refused a snapshot", func(n *raft) { n.do.onSnapshot = func(snapshotArgs) reply { return n.reply(false) } }},
		{"it is ignored", "and then refuses what follows it", func(n *raft) { n.do.install = func(entry) {} }},
		{"it is not applied", "does not find a key that is in it", func(n *raft) {
			n.do.install = func(snapshot entry) {
				n.install(snapshot)
				n.value = ""
			}
		}},
		{"it is not saved", "but does not have it after a restart", func(n *raft) {
			n.do.install = func(snapshot entry) {
				n.do.saveLog = func() {}
				n.install(snapshot)
			}
		}},
		{"its entries count from 1 again", "which is committed", func(n *raft) {
			n.do.install = func(snapshot entry) {
				n.install(snapshot)
				n.do.lead = func() {
					n.log, n.commitIndex = []entry{{}}, 0
					n.lead()
				}
			}
		}},
		{"no read is answered after it", "does not answer a read", func(n *raft) {
			n.do.install = func(snapshot entry) {
				n.install(snapshot)
				n.do.answer = func(chan int, int) {}
			}
		}},
	},
	"a node passes on the snapshot that it was sent": {
		{"only its own is sent", "does not send it to a follower that needs it", func(n *raft) {
			n.do.install = func(snapshot entry) {
				n.install(snapshot)
				n.do.sendSnapshot = func(*follower) {}
			}
		}},
		{"it gets the current term", "and says that it ends at", func(n *raft) {
			n.do.sendSnapshot = func(f *follower) {
				n.log[0].Term = n.term
				n.sendSnapshot(f)
			}
		}},
	},
	"a delayed snapshot does not truncate the log": {
		{"one that the log has is installed", "after a late snapshot", installIf(func(n *raft, e entry) bool { return e.Index > n.commitIndex })},
		{"one before its own is installed", "after a late snapshot", installIf(func(n *raft, e entry) bool { return e.Index < n.firstIndex() })},
	},
	"entries that a snapshot covers are skipped": {
		{"the whole message is skipped", "but does not have it", skipCoveredMessages},
		{"the reply has a hint for refusals", "but does not have it", both(skipCoveredMessages, withField("ConflictIndex", func(*raft) int { return 0 }))},
		{"they are appended", "which was never sent", func(n *raft) {
			n.do.matches = func(a appendArgs) bool { return a.PrevLogIndex <= n.lastIndex() }
			n.do.store = func(a appendArgs) { n.replaceFrom(n.lastIndex()+1, a.Entries...) }
		}},
	},

	"entries and messages carry their terms": {
		{"PrevLogTerm is the current term", "says that its entry 1 is of term", func(n *raft) {
			n.do.nextAppend = func(f *follower) appendArgs {
				a := n.nextAppend(f)
				a.PrevLogTerm = n.term
				return a
			}
		}},
		{"an entry gets the previous entry's term", "and gave its new entry the term 100", func(n *raft) {
			n.do.propose = func(command entry, client chan int) {
				term := n.at(n.lastIndex()).Term
				n.propose(command, client)
				n.log[len(n.log)-1].Term = term
			}
		}},
	},
	"a snapshot keeps the term of its last entry": {
		{"the term is dropped", "says that its log ends with entry 200 of term 0", func(n *raft) {
			n.do.compact = func() {
				n.compact()
				n.log[0].Term = 0
			}
		}},
		{"it is the current term, and the cut comes early", "but that entry is of an earlier term", func(n *raft) {
			n.do.learnCommit = func(a appendArgs) {
				n.commit(min(a.LeaderCommit, a.end()-1))
				n.learnCommit(a)
			}
			n.do.compact = func() {
				n.compact()
				n.log[0].Term = n.term
			}
		}},
	},
	"the previous entry must match in its term": {
		{"terms are not compared", "accepted an entry after 2@200", acceptIf(func(n *raft, a appendArgs) bool { return a.PrevLogIndex <= n.lastIndex() })},
		{"a heartbeat's are not", "accepted a heartbeat after 2@200", acceptIf(func(n *raft, a appendArgs) bool { return a.end() <= n.lastIndex() })},
	},
	"another leader's entries are replaced": {
		{"they are kept", "acknowledged entry 2@200, but does not have it", func(n *raft) {
			n.do.store = func(a appendArgs) {
				a.Entries = slices.DeleteFunc(a.Entries, func(e entry) bool { return e.Index <= n.lastIndex() })
				n.store(a)
			}
		}},
		{"they are overwritten one by one", "which followed an entry that was replaced", func(n *raft) {
			n.do.store = func(a appendArgs) {
				rest := slices.Clone(n.log[min(len(n.log), a.end()+1):])
				n.replaceFrom(a.PrevLogIndex+1, append(a.Entries, rest...)...)
			}
		}},
		{"they stay on the disk", "but does not have it, after a restart", func(n *raft) {
			n.do.saveLog = func() {
				if len(n.log) > len(n.disk.log) {
					n.saveLog()
				}
			}
		}},
		{"the last one is kept", "in place of its last entry", func(n *raft) {
			n.do.store = func(a appendArgs) {
				if a.end() != n.lastIndex() {
					n.store(a)
				}
			}
		}},
	},
	"a snapshot replaces another leader's entries": {
		{"its term is not compared", "kept its log", func(n *raft) {
			n.do.install = func(snapshot entry) {
				if snapshot.Index > n.lastIndex() {
					n.install(snapshot)
				}
			}
		}},
		{"the entries after it stay", "kept its log", func(n *raft) {
			n.do.install = func(snapshot entry) {
				rest := n.log[min(len(n.log), snapshot.Index+1):]
				n.install(snapshot)
				n.log = append(n.log, rest...)
			}
		}},
	},
	"a refused message commits nothing": {
		{"it commits before it checks", "only a message that it refused had reported", func(n *raft) {
			n.do.matches = func(a appendArgs) bool {
				n.commit(min(a.LeaderCommit, a.PrevLogIndex, n.lastIndex()))
				return n.matches(a)
			}
		}},
	},
	"a refusal acknowledges nothing": {
		{"Success is not read", "a third has refused it", func(n *raft) {
			n.do.onAppendReply = func(f *follower, a appendArgs, _ reply) { n.onAppendReply(f, a, reply{Success: true}) }
		}},
	},
	"a follower commits only entries that match": {
		{"it commits its whole log", "had confirmed only the entry before it", func(n *raft) {
			n.do.learnCommit = func(a appendArgs) { n.commit(min(a.LeaderCommit, n.lastIndex())) }
		}},
		{"it commits one entry too many", "has applied its own entry 2", func(n *raft) {
			n.do.learnCommit = func(a appendArgs) { n.commit(min(a.LeaderCommit, a.end()+1, n.lastIndex())) }
		}},
	},
	"a commit index never goes back": {
		{"it follows a late message", "no longer knows that as the leader", func(n *raft) {
			n.do.learnCommit = func(a appendArgs) { n.commitIndex = min(a.LeaderCommit, a.end()) }
		}},
	},
	"a deposed leader does not guess": {
		{"it keeps its clients", "but another leader's entry was committed at that index", func(n *raft) { n.do.releaseClients = func() {} }},
		{"it says that nothing happened", "told a client 503", func(n *raft) {
			n.do.releaseClients = func() { n.answerAll(http.StatusServiceUnavailable) }
		}},
	},
	"a disconnected client does not block the node": {
		{"it waits for that client", "does not answer a write", func(n *raft) {
			n.do.answer = func(client chan int, status int) {
				if len(client) > 0 {
					n.hang()
				}
				client <- status
			}
		}},
		{"it waits for that client when it is deposed", "does not reply to this AppendEntries", func(n *raft) {
			left := false
			n.do.answer = func(client chan int, status int) {
				left = left || len(client) > 0
				n.answer(client, status)
			}
			n.do.releaseClients = func() {
				if left {
					n.hang()
				}
			}
		}},
	},
	"a reply from an earlier term does not count": {
		{"the term is not compared", "other entries, in an earlier term", func(n *raft) {
			n.do.call = func(f *follower, kind raftwatch.Kind, args any) (reply, bool) {
				r, _ := n.call(f, kind, args)
				return r, r.Term > 0
			}
		}},
	},
	"an old term's entry is not committed by counting": {
		{"any term is counted", "committed entry 1@100 because a quorum has it", commitIf(func(n *raft, index int) bool { return n.copies(index) >= n.quorum() })},
		{"a slow leader counts any term", "committed entry 1@100 because a quorum has it", func(n *raft) {
			n.do.mayCommit = func(index int) bool { return n.copies(index) >= n.quorum() }
			commitAfter(900 * time.Millisecond)(n)
		}},
	},
	"a new leader's first read sees every committed write": {
		{"it reads its own store", "as the next leader does not find its key", func(n *raft) {
			n.do.propose = func(command entry, client chan int) {
				if command.Value == "" {
					client <- n.apply(command)
					return
				}
				n.propose(command, client)
			}
		}},
		{"it commits one write only", "does not answer a second write", func(n *raft) {
			n.do.propose = func(command entry, client chan int) {
				n.propose(command, client)
				if n.commitIndex > 0 {
					n.hang()
				}
			}
		}},
	},
	"a new leader forgets old acknowledgements": {
		{"matchIndex is kept", "other entries, in an earlier term", func(n *raft) {
			n.do.lead = func() {
				n.role = leading
				for _, f := range n.followers {
					f.nextIndex = n.lastIndex() + 1
				}
			}
		}},
	},
}

// batchOf makes a leader send the first entry and all small ones, after it has passed them through edit.
func batchOf(edit func([]entry) []entry) func(*raft) {
	return func(n *raft) {
		n.do.nextAppend = func(f *follower) appendArgs {
			a := n.nextAppend(f)
			a.Entries = edit(slices.DeleteFunc(a.Entries, func(e entry) bool { return e.Index > f.nextIndex && len(e.Value) > kibibyte }))
			return a
		}
	}
}

// limitMessages makes a leader keep back any AppendEntries of more than that many bytes.
func limitMessages(limit int) func(*raft) {
	return func(n *raft) {
		n.do.replicate = func(f *follower) {
			size := 0
			for _, e := range n.log[max(0, f.nextIndex-n.firstIndex()):] {
				size += len(e.Value)
			}
			if size <= limit {
				n.replicate(f)
			}
		}
	}
}

func sendOnlyTo(i int) func(*raft) {
	return func(n *raft) {
		n.do.replicate = func(f *follower) {
			if f == n.followers[i] {
				n.replicate(f)
			}
		}
	}
}

// installIf makes a follower install the snapshots that wrong picks, whatever its log holds.
func installIf(wrong func(*raft, entry) bool) func(*raft) {
	return func(n *raft) {
		n.do.onSnapshot = func(a snapshotArgs) reply {
			if wrong(n, a.LastIncluded) {
				n.install(a.LastIncluded)
			}
			return n.onSnapshot(a)
		}
	}
}

// commitAfter makes a leader slow to act on a reply, which is not a mistake.
func commitAfter(delay time.Duration) func(*raft) {
	return func(n *raft) {
		n.do.advanceCommit = func() {
			term := n.term
			for index := n.commitIndex + 1; index <= n.lastIndex(); index++ {
				if n.do.mayCommit(index) {
					n.after(delay, func() {
						if n.term == term {
							n.commit(index)
						}
					})
				}
			}
		}
	}
}
