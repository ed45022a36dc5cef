title: Sell one seat twice
no terms: true
lacks: a safe failover
buttons: [kill, promote]
clients: [Alice, Bob]
position: |
  promote n1
setting: Three nodes sell one seat. The leader, n1, copies each booking to the others, and says “ok” once two nodes have it. If it dies, you promote another node to leader.
goal: Make both Alice and Bob hear “ok”.
hints:
  - A committed booking is on two disks of three. What about the third?
  - Kill n3 before Alice books. Who should lead after n1?
answer:
  - {do: kill n3, why: "Kill n3, so that it misses what follows."}
  - {do: "Alice: put seat Alice if absent at n1", why: "Let Alice book at the leader, n1."}
  - {do: deliver, why: "Her booking reaches n2, so she hears “ok”."}
  - {do: kill n1, why: "Kill n1, so that somebody must take over."}
  - {do: start n3, why: "Start n3, which has never heard of Alice."}
  - {do: promote n3, why: "Promote it, though its log is empty."}
  - {do: "Bob: put seat Bob if absent at n3", why: "Let Bob book there, since the seat looks free."}
  - {do: deliver, why: "n2 already has an entry 1, so it skips Bob's and replies with success. Bob hears “ok” too."}
won:
  if: [the seat was sold twice]
  says: One client heard “ok”, and then you promoted a node that lacked the booking.
rule: Before a promotion, compare the nodes' logs, and refuse a node that is behind.
saved: A node that may lack a booking is no longer allowed to lead.
further: Now promote the node that has the booking, and let the other client try there.
