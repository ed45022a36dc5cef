title: The whole of Raft
buttons: [cut, kill, timeout]
clients: [Alice, Bob, Carol]
setting: Every rule is in place, and you have every fault but a lost disk. Try the moves that won the other puzzles, and watch which rule stops each.
goal: Make both Alice and Bob hear “ok” for the one seat. This should be impossible.
hints:
  - A booking that was acknowledged is on a quorum, and a winner needs the votes of a quorum. Watch the node that is in both.
won:
  if: [the seat was sold twice]
  says: You have found a bug in our store. Please open an issue in Zeyrho's repository, with the link to your moves.
