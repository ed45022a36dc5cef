story: 01 last-seat
hide: ["Carol asks"]
server: the store
frames:
  - move: "Bob: get"
    headline: Alice and Bob both see the seat at version 1.
    caption: >-
      A read takes no version, so the counter hasn't moved. Each of them will now put “if 1”.
  - move: "Alice: put"
    function: kv.Entry.Decide
    line: case !c.If.holds(old)
    headline: Alice's put becomes entry 2, and its condition holds.
    caption: >-
      `old` is the version that the key has now. It's the one that she named, so the seat is hers, at version 2.
  - move: "Bob: put"
    function: steps/01-map/store.Store.Do
    line: return s.m.Apply
    novalues: true
    picture: before
    headline: Bob's put arrives, with the same condition.
    caption: >-
      This line gives it version 3, although nobody has looked at his condition yet. `Decide` does that next.
  - move: "Bob: put"
    function: kv.Entry.Decide
    line: case !c.If.holds(old)
    headline: His condition fails, and the map stays as it was.
    caption: >-
      The key is at version 2 now. Version 3 is used up all the same: it belongs to an entry that changed nothing.
