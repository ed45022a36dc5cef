story: 01 shared-buffer
server: the map
frames:
  - move: "Alice: put"
    function: kv.Map.Apply
    line: m.items[c.Key] = item
    headline: Alice's program puts what is in its buffer.
    caption: >-
      `append([]byte{}, c.Value...)` is Go for “a copy of the value”. Next, the program will read another name into the same buffer.
    ask: Suppose the map stored `c.Value` itself. What would a `get` return afterwards?
without:
  - move: "Alice: put"
    function: kv.Map.Apply
    line: item{c.Value
    headline: The map and the program share one array.
    caption: >-
      It looks right, and avoids the copying.
  - move: "Alice: get"
    headline: The program reuses its buffer, and the seat is Carol's.
    caption: >-
      No command did that, and the key has no new version. No log could bring this map back.
with:
  - move: "Alice: put"
    headline: The map has an array of its own.
  - move: "Alice: get"
    headline: The program reuses its buffer, and the map doesn't notice.
ending: >-
  Only an entry may change the map. For the same reason, `Get` and `Scan` hand out copies too.
