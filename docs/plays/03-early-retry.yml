story: 03 early-retry
server: server
frames:
  - move: "Alice: put #1"
    headline: This time the map is slow to return.
    caption: >-
      It has made the booking, but copy 1 hasn't come back with the answer. So the slot is still empty.
  - move: "Alice: put #2"
    function: session.Store.lookUp
    line: if !s.await
    headline: Alice loses patience, and copy 2 arrives.
    caption: >-
      The slot calls it fresh. Only `busy` knows that another request of her session is under way.
    ask: Suppose copy 2 believed the slot. Nobody else wants the seat. What would Alice hear?
without:
  - move: "Alice: put #2"
    function: session.Store.lookUp
    picture: move
    headline: Copy 2 goes to the map, and finds the seat taken.
    caption: >-
      It's taken by copy 1. Alice no longer listens for that one's answer, so she goes and books another seat.
with:
  - move: "Alice: put #2"
    headline: Copy 2 waits for copy 1.
    caption: >-
      It waits without the table's lock, so other sessions carry on.
  - move: the map returns
    function: session.Store.lookUp
    line: s.table.Answer(id)
    picture: move
    headline: Copy 1 fills the slot, and copy 2 looks again.
    caption: >-
      It goes round the loop once more, and now it's an ordinary retry.
ending: >-
  A request has three states, not two: new, answered, and *under way*.
