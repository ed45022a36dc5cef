story: 08 move
hide: [": record", ": total", Alice asks]
frames:
  - move: move b p
    picture: shown plan of move
    headline: The plan goes into group a's log.
    caption: >-
      It says “move 1: `b` will begin at `p`”. No key has moved yet, but from now on the mover may die.
  - move: move b p
    function: rebalance.Map.applyFreeze
    line: m.insert(transit+it.Key, it)
    headline: Group b freezes nina. Now nobody serves her.
    caption: >-
      She is stored under a prefix, `transit`, that no client can name. She's still a key of the map, so she survives a crash like any other.
  - move: move b p
    function: rebalance.checkPrevious
    line: "return Entry{Do: phase"
    time: 2
    novalues: true
    headline: Group a fetches a copy from b.
    caption: >-
      The mover only says “copy”, and carries no keys. Group `a` asks `b` itself whether the freeze has happened, and gets nina with the answer. `expect` finds nothing wrong.
  - move: move b p
    picture: shown take of move
    headline: Group a takes over, in one entry.
    caption: >-
      Its split point moves to `p`, and the copy comes out of hiding. Both groups now claim nina, but in `b` she's frozen, so only `a` serves her.
  - move: move b p
    picture: shown done of move
    headline: Group b drops its copy, and the move is done.
    caption: >-
      Group `b` moves its split point too, and from now on sends clients away. The last entry, `done`, lets the next move begin.
