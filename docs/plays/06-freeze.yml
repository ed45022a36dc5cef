story: 06 freeze
frames:
  - move: fill
    function: catchup.Catchup.save
    line: "Base:"
    picture: move
    headline: One turn freezes the map, and labels it 11.
    caption: >-
      Ten puts have made a snapshot due. The label and the frozen map are taken together, so they match.
      `Start` runs `write` in the background, and `done` in a later turn.
  - move: "Alice: put"
    headline: Alice books, and doesn't wait for the snapshot.
    caption: >-
      The file isn't written yet. Her put changes the live map, and the frozen one stays as it was at entry 11.
  - move: work
    function: catchup.Catchup.adopt
    line: c.publish
    picture: move
    headline: The file is ready, and a later turn adopts it.
    caption: >-
      `publish` gives the file its real name. Only then may `compact` drop the entries up to 11. Alice's stays, since the snapshot lacks it.
  - move: start
    headline: After a crash, the snapshot and entry 12 bring back the map.
    caption: >-
      n1 loads the file, and replays the log from just after its label. (Entry 13 is the no-op of a leader that has started again.)
