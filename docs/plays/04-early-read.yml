story: 04 early-read
server: in memory
frames:
  - move: "Alice: put"
    function: durable.Engine.Commit
    line: if err := e.appendBatch
    keep: ["// Write it to the log. .. e.appendBatch"]
    headline: Alice's put is about to be committed.
    caption: >-
      Its sync will be slow.
    ask: >-
      Suppose `Commit` applied the put first, before this line. Alice would still hear “ok” only after the sync.
      Could anybody be hurt?
without:
  - move: "Alice: put"
    function: durable.Engine.Commit
    line: e.machine.Apply
    picture: move
    keep: ["e.appendBatch", "e.syncBatch()"]
    headline: The map has a booking that isn't safe yet.
    caption: >-
      The loop has moved up. Alice's frame is still unsynced, and she waits as before.
  - move: "Bob: get"
    function: durable.Engine.Get
    line: return e.machine.Get
    picture: move
    headline: Bob sees the booking.
    caption: >-
      A read asks only the map. Bob tells his friends that the seat has gone to Alice.
  - move: "Carol: get"
    headline: The power fails, and the booking was never made.
    caption: >-
      The unsynced frame is gone. The replay builds an empty map, and Carol finds the seat free,
      although nobody has cancelled.
with:
  - move: "Bob: get"
    function: durable.Engine.Get
    line: e.mu.RLock()
    picture: move
    headline: Bob finds the seat free, and doesn't wait.
    caption: >-
      The sync is under way, but nobody holds `e.mu`. His answer is right: Alice hasn't heard
      “ok”, so her put may count as later than his read.
  - move: "Carol: get"
    headline: The power fails, and Carol sees what Bob saw.
    caption: >-
      The same frame is lost. But nobody had been told of it.
ending: >-
  Both stores lose the same write, and neither has lied to Alice. An answer to a *read* is
  a promise too, so the map may hold only what is on the disk.
