story: 08 frozen-key
hide: [": note", ": total", "put nina 100", mover to group, "group b: last sent"]
frames:
  - move: freeze
    headline: The mover stops after the freeze.
    caption: >-
      Both groups are healthy, but nobody serves nina.
  - move: "Alice: put nina 90"
    server: group b
    function: rebalance.Map.veto
    line: return kv.Result{}, true // put off
    headline: Alice's put of 90 reaches group b, just after the freeze.
    caption: >-
      A check on arrival isn't enough, since the freeze may be just ahead of her in the queue. So `veto` checks each entry as it's applied, and puts it off unless its keys are served here.
    ask: Suppose `b` applied her put. Later, somebody finishes the move. Is nina 90 or 100?
without:
  - move: "Alice: put nina 90"
    server: group b
    function: rebalance.Map.veto
    headline: Alice hears “ok”, and b has two ninas.
    caption: >-
      Her 90 goes into the map. The frozen copy, which is the one that will travel, still says 100.
  - move: "Bob: get"
    server: group a
    headline: The move is finished, with the old value.
    caption: >-
      Another mover sends all the phases, and Bob gets 100 from `a`. Alice's write is stranded in `b`, where nobody will look for it.
with:
  - move: "Alice: put nina 90"
    picture: shown put off
    headline: The put is in the log, but changes nothing.
    caption: >-
      Alice hasn't been refused. Her request waits for the move to end.
  - move: "Alice: put nina 90"
    picture: shown done of move
    headline: No mover comes, so b finishes the move itself.
    caption: >-
      After a quarter of a second, it does what the mover would have done, and sends every phase after the plan. A second `freeze` changes nothing.
  - move: "Alice: put nina 90"
    function: partition.following
    line: answer, err := request(
    time: 2
    server: group a
    hide: [group b to group a]
    picture: move
    headline: Alice's client tries again, at group a.
    caption: >-
      Group `b` puts her off once more, and now says that nina has moved. The client fetches the new shard map, and goes round this loop again. All that Alice notices is a slow “ok”.
ending: >-
  The log's order decides. A write before the freeze travels with the key, and a write after it must go to the new group.
