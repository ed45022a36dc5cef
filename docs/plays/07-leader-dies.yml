story: 07 leader-dies
hide: ["to n1", "Alice asks"]
frames:
  - move: timeout n3
    headline: n1 has died, and n3's timer runs out first.
    caption: >-
      n3 begins with a pre-vote, so it stays in term 1. It has one yes so far: its own. If nobody answers, its timer will make it ask again.
  - move: "deliver n2 n3 #1"
    function: election.Election.becomeCandidate
    line: ObserveTerm
    picture: move
    arrived: ["n2 to n3"]
    headline: n2 would vote for it, so n3 enters term 2.
    caption: >-
      `newRequest` asks for `2.n3`, which is later than any term that n3 has heard of. Entering it is n3's vote for itself. The tally begins again, with real votes.
  - move: "deliver n3 n2 #2"
    headline: n2 votes, by entering n3's term.
    caption: >-
      It calls step 05's `ObserveTerm` too. n2 can enter `2.n3` only once, and from then on it refuses n1.
      Its vote leaves after the turn's sync, so a restart can't undo it.
  - move: "deliver n2 n3 #2"
    function: election.Election.countVote
    line: if !e.Members.Majority
    arrived: ["n2 to n3: you have my vote"]
    picture: move
    headline: Two votes of three, and n3 leads.
    caption: >-
      n2's vote and its own are a majority. `becomeLeader` does what the operator's `promote` did. From here on it's step 05 again, beginning with a no-op entry.
