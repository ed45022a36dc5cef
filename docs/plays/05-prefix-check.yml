story: 05 prefix-check
frames:
  - move: promote n2
    hide: [" to n"]
    headline: Two nodes have an entry 2, and mean different things.
    caption: >-
      Alice's booking got no further than n1, which was cut off. The operator has promoted n2, and
      it has begun term 2 with a no-op entry.
  - move: deliver
    function: replication.Replication.appendEntries
    line: if !r.Log.Has(m.Prev)
    keep: ["if !r.Log.Has(m.Prev) .. return false"]
    headline: The network heals. Bob books at n2, which sends n1 his entry.
    caption: >-
      It's entry 3, and n1's log ends at 2, so it seems to fit.
    ask: Suppose n1 doesn't check `Prev`. Once all is committed, whose seat does it show?
without:
  - move: deliver
    function: replication.Replication.appendEntries
    line: r.Log.Append
    headline: n1 puts Bob's booking after Alice's.
    caption: >-
      It answers “I have 3”. n2 takes that to mean that the two logs agree up to there, and will never send entry 2 again.
  - move: "Alice: get"
    headline: Alice asks n1, and is told that the seat is hers.
    caption: >-
      Told that 3 is committed, n1 applies *its own* entries 2 and 3. There, Alice gets the seat, and Bob's
      `if absent` fails. At n2 the seat is his.
with:
  - move: deliver
    function: replication.Replication.appendEntries
    line: if !r.Log.Has(m.Prev)
    picture: turn
    headline: n1 refuses, and says where to try again.
    caption: >-
      Its entry 2 is of term 1, so it isn't the one that n2 means. The logs may still agree at entry 1.
  - move: deliver
    function: replication.Replication.appendEntries
    line: r.DiscardAfter
    picture: turn
    headline: n2 goes back to entry 1, and n1 erases the rest.
    caption: >-
      This time `Prev` fits, so n2's entries 2 and 3 replace what n1 had. Alice's booking may go,
      because she never heard “ok”.
  - move: "Alice: get"
    headline: Alice asks n1, and is told that the seat is Bob's.
    caption: >-
      The logs agree. Every entry was taken only after the one before it had matched. So if two logs agree at one entry, they agree all the way back.
ending: >-
  An index doesn't name an entry. An index and a term do.
