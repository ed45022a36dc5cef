story: 08 lost-update
hide: ["store: snapshot", "Bob asks: put bob 100"]
server: the store
frames:
  - move: "Alice: get bob"
    function: txn.Tx.Get
    line: x.seen[key] = it.Version
    picture: move
    headline: Alice reads both accounts, and her client notes their versions.
    caption: >-
      The store takes no lock, and doesn't note what she has read.
  - move: "Alice: put bob"
    server: Alice's client
    headline: Her two puts stay in her client.
    caption: >-
      Nothing has reached the log, so nobody can see half a transfer. If her client died now, there would be nothing to undo.
  - move: "Bob: put bob 500"
    headline: Bob pays in 400, and doesn't have to wait.
    caption: >-
      `bob` is now at version 3. Alice's note still says 2, and nobody tells her. Her 110 would wipe out his deposit.
  - move: "Alice: commit"
    function: txn.Tx.Conditions
    line: "t := mvcc.Txn{If"
    novalues: true
    keep: ["t := mvcc.Txn{If"]
    picture: before
    headline: Alice commits, and her notes become one request.
    caption: >-
      The versions that she has read go under `If`, and her writes under `Put`. It's the `POST /txn` that you wrote by hand in the chapter.
  - move: "Alice: commit"
    headline: The request is logged, and then refused.
    caption: >-
      The check runs when the entry is applied, so no write can slip in after it. One version differs, so neither key is written.
