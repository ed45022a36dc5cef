title: The longer log
buttons: [cut, kill, timeout]
clients: [Alice, Bob]
function: Node.upToDate
without: |
  -if args.LastLogTerm != last.Term {
  -	return args.LastLogTerm > last.Term
  -}
position: |
  timeout n1
  deliver
  cut n1
  Carol: put meal fish at n1
  Carol: put meal soup at n1
  timeout n3
  deliver n3 n2 RequestVote
  deliver n2 n3 reply to RequestVote
  Alice: put seat Alice if absent at n3
  deliver
  heal n1
  deliver n1 n2 AppendEntries
  deliver n2 n1 reply to AppendEntries
  kill n1
setting: n1 took two orders for meals in term 1, and crashed. Then n3 won term 2, and committed Alice's booking. Voters compare only the lengths of logs.
goal: Make Bob hear “ok” too.
hints:
  - Which log is the longest? Keep n3 from repairing it.
answer:
  - {do: kill n3, why: "Kill n3, so that it can't repair n1's log."}
  - {do: start n1, why: "Start n1, which has the longest log."}
  - {do: timeout n1, why: "Let its timer run out."}
  - {do: deliver, why: "n2 votes for the longer log, and erases Alice's booking."}
  - {do: "Bob: put seat Bob if absent at n1", why: "Let Bob book at n1, where the seat looks free."}
  - {do: deliver, why: "n2 takes his booking, and he hears “ok”."}
won:
  if: [the seat was sold twice]
  says: The longest log had only entries that were never committed.
dead ends:
  - unless: [fish is on a disk]
    says: A leader has replaced n1's long log with its own.
  - if: [n2 has entry 3, n3 has entry 3]
    unless: [a booking was lost]
    says: The logs that have Alice's booking are now the longer ones.
rule: Voters compare the terms of the last entries first, and lengths only if those are equal.
saved: n1's log is longer, but it ends in term 1. A log that ends in term 2 beats it.
