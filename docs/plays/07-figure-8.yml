story: 07 figure-8
from: 7
hide: [" to n"]
frames:
  - move: "Alice: put"
    headline: Alice's booking gets no further than n1.
    caption: >-
      n1 leads in term 1, but it's cut off. Her booking is entry 7, on one disk of three.
  - move: kill n3
    arrived: ["n2 to n3: you have my vote"]
    headline: n3 wins term 2, writes its own entry 7, and crashes.
    caption: >-
      n2 has voted for it, but the no-op never leaves n3. Remember that n3's log now ends in term 2.
  - move: "deliver n2 n1 #2"
    function: replication.Replication.advanceCommitIndex
    line: index := reached
    node: n1
    novalues: true
    arrived: ["n1 to n2: term 3: take entry 7"]
    headline: n1 wins term 3, and copies Alice's entry to n2.
    caption: >-
      n1 has also appended its no-op, entry 8. But a message has a limited size, and in this story it holds only one entry, so entry 7 travels alone.
      It keeps its old term, 1. It's now on two disks of three, so `reached` returns 7.
    ask: A majority has the entry. Suppose n1 commits it, without `ownTerm`. Could any node still win an election and erase it?
without:
  - move: "Alice: get"
    function: replication.Replication.advanceCommitIndex
    headline: n1 commits entry 7, and shows Alice her seat.
    caption: >-
      It has counted two disks, and applied the entry to its map.
  - move: wait
    arrived: ["n2 to n3: you have my vote"]
    headline: n1 crashes. n3 wins, and erases a committed entry.
    caption: >-
      A voter compares last terms first. n3's log ends in term 2 and n2's in term 1, so n2 votes for n3. Then n3's entries replace Alice's, and Bob gets her seat.
with:
  - move: "Alice: get"
    headline: n1 doesn't commit, and promises Alice nothing.
    caption: >-
      Entry 7 isn't of its own term. n1 waits until a majority also has entry 8, its no-op of term 3.
  - move: wait
    arrived: ["n2 to n3: you have my vote"]
    headline: n3 wins and erases the entry, but nobody was told of it.
    caption: >-
      The election goes exactly as before. Bob gets the seat here too, which is fine: an entry that isn't committed may be erased.
ending: >-
  Bob gets the seat in both runs. So it was a lie to show Alice her booking, and “not found” was the right answer.
  Had n2 also got entry 8, its log would end in term 3. It would refuse n3, and both entries would be safe.
  So a leader counts only for entries of its own term, and the earlier ones are committed with them.
