story: 04 group-commit
server: in memory
frames:
  - move: "Alice: put"
    function: durable.Engine.Commit
    line: if err := e.Sync()
    picture: move
    keep: ["// Make it safe. .. e.Sync()"]
    headline: Alice's put is written, and its sync has begun.
    caption: >-
      She was alone in the queue, so her batch is a frame with one entry. It isn't in the map yet, and she waits.
  - move: "Dave: put"
    headline: Three more puts arrive, and wait in the queue.
    caption: >-
      The goroutine that commits is still inside Alice's sync. Bob, Carol and Dave each have a
      goroutine too, but all it does is get in line and wait for an answer.
  - move: "one sync ends #1"
    function: durable.Store.commitNext
    line: s.queue.Take
    picture: move
    headline: The sync ends. The next batch is everybody who waits.
    caption: >-
      Alice's put is safe, so it's applied and answered. Then the goroutine comes back for more. No timer
      chose the three: they are whoever came while the disk was busy.
  - move: "one sync ends #2"
    function: durable.Engine.Commit
    line: e.machine.Apply
    time: -1
    picture: move
    keep: ["// Apply it. .. e.machine.Apply"]
    headline: One more sync, and three clients hear “ok”.
    caption: >-
      Four puts have cost two syncs.
