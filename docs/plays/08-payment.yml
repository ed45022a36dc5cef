story: 08 payment
hide: [": owns", has read]
frames:
  - move: "Alice: put zoe 110"
    hide: [": record"]
    headline: Alice's two writes belong to two groups.
    caption: >-
      When she commits, her client splits them by group, and becomes the coordinator. The first group, `a`, is the primary.
  - move: "Alice: commit"
    function: twophase.Map.prepare
    line: return m.vote
    hide: [wants to write]
    headline: She commits. Group b votes yes, and writes only a record.
    caption: >-
      `vote` checks the conditions, of which this payment has none. The record has the new value, and names the group that will decide. While it's there, `zoe` is locked.
  - move: "Alice: commit"
    function: twophase.Map.commitPrimary
    line: return m.vote
    hide: [wants to write]
    headline: One entry in group a pays, and decides.
    caption: >-
      It's the same `vote`, but with the writes, and a record that says “committed”. The maps now add up to 190. Nobody can see that, because a read of `zoe` has to wait.
  - move: "Alice: commit"
    picture: "shown b: commit"
    hide: [wants to write]
    headline: Group b writes what its record says.
    caption: >-
      It checks no conditions, since the lock has kept them true. The same entry deletes the record, and that unlocks `zoe`.
  - move: "Alice: commit"
    function: coordinator.Commit
    line: if allCommitted
    hide: [wants to write]
    picture: move
    keep: ["allCommitted := .. return v, nil"]
    headline: Nobody is in doubt, so group a may forget.
    caption: >-
      The payment has cost four entries, and leaves no record behind. Within one group, it would have cost one.
