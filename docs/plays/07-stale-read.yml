story: 07 stale-read
hide: ["n3 to n2", "n2 to n3"]
frames:
  - move: "deliver #1"
    headline: n1 sends heartbeats, and its machine is suspended.
    caption: >-
      Both followers answer, and their answers wait for n1 to wake up. Its clock has stopped too.
  - move: "deliver #2"
    hide: ["n3 to n1: term"]
    headline: n1 is cut off. n3 is elected, and Alice books there.
    caption: >-
      n1 hears nothing of that.
  - move: resume n1
    function: replication.Replication.mayRead
    line: stillLeads := r.ledAt
    novalues: true
    keep: ["stillLeads := .. return nil"]
    headline: n1 wakes up, and finds both answers and Alice's read.
    caption: >-
      A quorum has just said “I follow you”, and by n1's clock no time has passed.
    ask: Is that proof enough? Suppose n1 answers now. What does Alice hear?
without:
  - move: resume n1
    function: replication.Replication.mayRead
    line: if r.current() {
    picture: move
    hide: [heartbeat]
    headline: n1 answers from its map, and Alice's booking is gone.
    caption: >-
      It's a stale read. The answers were true when they were sent, which was a whole election ago.
with:
  - move: resume n1
    function: replication.Replication.mayRead
    line: stillLeads := r.ledAt
    picture: move
    headline: n1 holds the read, and sends new heartbeats.
    caption: >-
      Each answer also says at what time n1 *sent* that heartbeat. Both were sent in an earlier turn than the one in which the read arrived, so they prove nothing about it.
  - move: "deliver #3"
    arrived: ["n2 to n1: term 2: no", "n3 to n1: term 2: no"]
    headline: Both refuse, and n1 steps down.
    caption: >-
      They are in term 2. Alice is told that n1 doesn't lead, and her client can try another node.
ending: >-
  An error is a right answer, and an old value isn't. The stopped clock couldn't fool n1, because a node gives every turn a later time than the last, if only by a nanosecond.
