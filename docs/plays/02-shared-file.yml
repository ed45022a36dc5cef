story: 02 shared-file
server: Bob's process
frames:
  - move: "Alice: put"
    server: Alice's process
    headline: Alice's process appends her put, and applies it.
    caption: >-
      She hears “ok”. Nobody tells Bob's process, so its map is still empty.
  - move: "Bob: get"
    function: mapped.Store.read
    line: s.replay()
    headline: Only then does Bob ask his own process.
    caption: >-
      `look` reads the seat from his map.
    ask: Suppose it skipped `replay`. What would Bob hear, and would that history be linearizable?
without:
  - move: "Bob: get"
    function: mapped.Store.read
    line: "\t\tlook()"
    headline: Bob finds the seat free.
    caption: >-
      Alice had heard “ok” before he asked, so he had to see her booking.
      No memory was raced for, and the history still isn't linearizable.
with:
  - move: "Bob: get"
    function: mapped.Store.replay
    line: last = s.m.Apply(e)
    headline: Bob's process catches up, and then answers.
    caption: >-
      It applies the same entry that Alice's did, so it gets the same map, with the same version.
ending: >-
  The log is the store, and a map is only a copy that may be behind. In chapter 05, the copies will be on other machines.
