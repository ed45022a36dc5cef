story: 03 lost-reply
server: server
frames:
  - move: "Alice: put #1"
    function: session.Store.DoOnce
    line: if !fresh
    picture: shown map
    headline: The first copy is fresh, so it goes to the map.
    caption: >-
      `lookUp` has found nothing in the slot of her session, `s-1`. The map has the booking now, but the slot is still empty.
  - move: "Alice: put #1"
    function: session.Store.DoOnce
    line: defer func() { s.record
    novalues: true
    picture: move
    headline: The answer goes into the slot, and the reply is lost.
    caption: >-
      The deferred call runs when `s.Do` has returned, and `record` fills the slot. The server has done everything right, and Alice knows nothing.
  - move: "Alice: put #2"
    function: session.Store.DoOnce
    line: return r, err
    picture: before
    headline: The second copy gets the answer from the slot.
    caption: >-
      It isn't fresh, so it returns here, and never reaches the map.
  - move: "Alice: put #2"
    headline: Alice hears what she would have heard the first time.
