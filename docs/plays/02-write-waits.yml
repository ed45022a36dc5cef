story: 02 write-waits
server: the lock
frames:
  - move: "Bob: scan"
    function: locked.Map.Scan
    line: s.lock.RLock()
    picture: move
    headline: Bob takes the lock to read, and is paused.
    caption: >-
      The operating system may do that to any goroutine, at any time.
  - move: "Carol: get"
    function: locked.Map.Get
    line: s.lock.RLock()
    headline: Carol reads too, and gets straight in.
    caption: >-
      Neither of them changes anything, so they can share the lock. In the small store she would have waited for Bob.
  - move: "Alice: put"
    function: locked.Map.Do
    line: s.lock.Lock()
    picture: move
    headline: Alice wants to write, and has to wait.
    caption: >-
      Carol has had her answer and left. But a writer needs the lock to itself, and Bob is still inside.
  - move: "Bob's goroutine goes on"
    function: locked.Map.Do
    line: return s.m.Apply
    picture: before
    hide: [Bob asks]
    headline: Bob leaves, and Alice has the map alone.
    caption: >-
      This one line chooses a version, checks any condition and writes.
