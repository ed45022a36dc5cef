story: 08 read-snapshot
hide: [wants to write, "store: log", "Bob's client", as of 4, "Bob asks: put bob 100"]
server: the store
frames:
  - move: "Alice: begin"
    function: mvcc.Map.KeepSnapshot
    line: m.readSnapshots = append
    novalues: true
    picture: move
    headline: Alice begins, and the store keeps a snapshot.
    caption: >-
      It's only the root of the tree: the picture draws the keys twice, but the two trees share them. All that Alice gets is the number 2, her read timestamp, and she sends it with every read.
  - move: "Bob: put alice"
    headline: She has read one account when Bob moves 10.
    caption: >-
      His two puts both come after her `begin`. They change the map, and leave the old root as it was.
  - move: "Alice: get bob"
    function: mvcc.Map.At
    line: if version(then.Applied()) == v
    headline: Alice asks for the other account.
    caption: >-
      `At` looks for the root that has her read timestamp.
    ask: Suppose `At` gave her the present map instead. What would her sum be?
without:
  - move: "Alice: get bob"
    function: mvcc.Map.At
    line: return m.Freeze()
    picture: move
    headline: Alice counts 190.
    caption: >-
      She has `alice` from before Bob's puts, and `bob` from after them. She looks for 10 that nobody has lost.
with:
  - move: "Alice: get bob"
    function: mvcc.Map.At
    line: return then.Frozen
    picture: move
    headline: Alice reads the old root, and counts 200.
    caption: >-
      Her `bob` is out of date, but it belongs to the same moment as her `alice`. Neither she nor Bob has waited.
ending: >-
  For a sum, it matters more that the values belong together than that they are new.
