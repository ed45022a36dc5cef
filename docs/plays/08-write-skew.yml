story: 08 write-skew
hide: ["store: snapshot"]
server: the store
frames:
  - move: "Bob: get alice"
    headline: Each doctor sees that the other is on call.
    caption: >-
      Each client notes the key that it has read, and its version.
  - move: "Alice: commit"
    function: txn.Tx.Conditions
    line: if x.level == Snapshot
    novalues: true
    headline: Alice wants to go home, and commits.
    caption: >-
      She has read only `bob`, and writes only `alice`. Bob is about to do the same, the other way round.
    ask: Suppose every transaction took this branch, and checked only the keys that it writes. Who would be on call?
without:
  - move: "Alice: commit"
    function: txn.Tx.Conditions
    line: t.If = x.seenAndWritten()
    novalues: true
    picture: move
    headline: Alice goes home, with no condition on what she has read.
    caption: >-
      Her client has dropped the condition on `bob`, because she doesn't write that key. So far no harm is done.
  - move: "Bob: commit"
    headline: Bob goes home too, and nobody is on call.
    caption: >-
      What he has read of `alice` is no longer true, but nothing checks it. This is write skew.
with:
  - move: "Alice: commit"
    headline: Alice goes home, on condition that Bob is still on call.
    caption: >-
      The condition holds. `alice` gets version 3, while Bob's note still says 1.
  - move: "Bob: commit"
    headline: Bob's commit is refused, and he stays on call.
    caption: >-
      His request says “if `alice` has version 1”, and she has version 3. When he tries again, he'll see that she has left.
ending: >-
  Had they gone one after the other, the second doctor would have stayed. Their writes never collide, so only a check of what they have *read* can tell that they overlapped.
