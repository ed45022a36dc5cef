story: 07 leader-dies
hide: ["to n1", "Alice asks"]
frames:
  - move: timeout n3
    function: election.Election.runElectionTimer
    line: case e.Replica.Now >= e.deadline
    time: -1
    picture: move
    headline: n1 has died, and n3's timer runs out first.
    caption: >-
      n3 begins with a pre-vote, so it stays in term 1. It has one yes so far: its own.
  - move: "deliver n2 n3 #1"
    function: election.Election.becomeCandidate
    line: ObserveEpoch
    picture: move
    keep: ["if !request.PreVote .. e.countVote"]
    arrived: ["n2 to n3"]
    headline: n2 would vote for it, so n3 enters term 2.
    caption: >-
      That term is `2.n3`, so entering it is n3's vote for itself. The tally begins again, with real votes.
  - move: "deliver n3 n2 #2"
    function: replication.Replication.ObserveEpoch
    line: if e > r.Epoch
    picture: move
    headline: n2 votes, by entering n3's term.
    caption: >-
      Step 05 had this function already. n2 can enter `2.n3` only once, and from then on it refuses n1.
      Its vote leaves after the turn's sync, so a restart can't undo it.
  - move: "deliver n2 n3 #2"
    function: election.Election.countVote
    line: if !e.Members.Majority
    arrived: ["n2 to n3: you have my vote"]
    picture: move
    headline: Two votes of three, and n3 leads.
    caption: >-
      n2's vote and its own are a majority. `BecomeLeader` is what the operator's `promote` called. From here on it's step 05 again, beginning with a no-op entry.
