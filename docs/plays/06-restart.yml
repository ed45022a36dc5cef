story: 06 restart
hide: ["frozen map", "n1: live map", " to n"]
frames:
  - move: fill
    headline: n1 drops entries that n2, which is cut off, still lacks.
    caption: >-
      Alice's booking was entry 2. Here n1 waits for no other disk, so she has heard “ok”.
  - move: wait
    function: catchup.Catchup.continueFrom
    line: c.publish
    headline: The network heals, and n2 fetches the snapshot.
    caption: >-
      The file is whole, checked and synced. `publish` gives it its real name, and syncs the directory. Then `Install` replaces n2's map and log.
    ask: Suppose n2 skipped `publish`. It has the right map and a synced file. When would that hurt?
without:
  - move: wait
    function: catchup.Catchup.continueFrom
    line: c.Replica.Install
    picture: move
    headline: n2 has caught up, and all looks well.
    caption: >-
      It has dropped its log, and tells n1 that it has everything up to 12. But the file still has its temporary name.
  - move: "Alice: get"
    hide: ["n1: files"]
    headline: The power fails at n2, and it cannot start again.
    caption: >-
      A file with a temporary name may be half a snapshot, so it doesn't outlive a restart.
      That leaves a log which begins after 12, and nothing before it. And n1, which had the other copy, has died for good.
with:
  - move: wait
    headline: The file has its real name before the log goes.
  - move: "Alice: get"
    hide: ["n1: files"]
    headline: The power fails at n2, and it starts from its snapshot.
    caption: >-
      n1 has died, so n2 is promoted. It has Alice's booking.
ending: >-
  First put the new thing in place, and then drop the old. A node can be stopped between any two lines.
