title: A new disk
buttons: [kill, wipe, timeout]
clients: [Alice, Bob]
position: |
  timeout n1
  deliver
  kill n3
  Alice: put seat Alice if absent at n1
  deliver
setting: Every rule is in place. Alice has heard “ok” while n3 was down. You may wipe one disk, and Raft should survive the loss of one node.
goal: Make Bob hear “ok” too.
hints:
  - n3 needs one more vote. Who would give it to an empty log?
  - A leader would repair the empty logs, so kill it first.
answer:
  - {do: wipe n2, why: "Give n2 a new disk, so that it forgets Alice."}
  - {do: kill n1, why: "Kill n1, which has the last copy of Alice's booking."}
  - {do: start n2, why: "Start n2, with its empty log."}
  - {do: start n3, why: "Start n3, which missed the booking."}
  - {do: timeout n3, why: "Let n3's timer run out, so that it asks n2 for a vote."}
  - {do: deliver, why: "n2's log is empty, so it finds n3's up to date."}
  - {do: "Bob: put seat Bob if absent at n3", why: "Let Bob book at n3, where the seat looks free."}
  - {do: deliver, why: "n2 takes his booking, and he hears “ok”."}
won:
  if: [the seat was sold twice]
  says: Raft assumes that a disk keeps its promises. A node with a new disk must not vote until it has caught up.
dead ends:
  - if: [a disk was wiped, Alice is on a quorum]
    unless: [a booking was lost]
    says: You have used your wipe, and a quorum has Alice's booking.
