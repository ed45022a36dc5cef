story: 08 lost-answer
hide: [": owns", has read, wants to write]
frames:
  - move: "Alice: commit"
    function: coordinator.Commit
    line: return 0, err // whoever
    keep: ["v, err := primary.Post .. return 0, err"]
    headline: The same payment, but the primary's answer is lost.
    caption: >-
      You can see that `a` has committed. The coordinator only knows that it has asked, and that `zoe` is locked. The marked line gives up, and leaves her locked.
    ask: Suppose it tidied up instead, and told `b` to abort, as it does when a prepare gets no answer. Who would end up with the 10?
without:
  - move: "Alice: commit"
    function: coordinator.Commit
    picture: "shown b: abort"
    keep: ["v, err := primary.Post", "twophase.Abort, others...)"]
    headline: Group b throws away Zoe's 110.
    caption: >-
      The silence now counts as a no. Group `b` can't know better, so it deletes its note and unlocks `zoe`.
  - move: "Bob: get zoe"
    server: group b
    hide: [Alice asks]
    headline: Alice has paid, and Zoe has got nothing.
    caption: >-
      Alice was told “unknown”, and Bob finds 90 and 100. No lock and no note is left, so nothing will put it right.
with:
  - move: "Alice: commit"
    headline: The coordinator tells b nothing.
    caption: >-
      Alice hears “unknown”, which is the truth. Both notes stay, and between them they have all that is needed to finish.
  - move: "Bob: get zoe"
    server: group b
    headline: Bob runs into the lock, and the payment is finished.
    caption: >-
      His read makes `b` ask the primary to abort. But the payment has committed, so `a` refuses, and `b` writes the 110 before it answers him.
ending: >-
  Until it sends the primary's commit, the coordinator may take silence for a no. After that, only the primary knows.
