"""Replication: the leader copies its log to the followers, and commits what a quorum has."""

import time
from dataclasses import dataclass, field
from queue import Empty, Queue

from node import TICK, Node, Peer, Reply, Role
from server import NOT_LEADER, UNKNOWN, Command, Result, go, to_json
from session import apply_once
from wal import Entry

HEARTBEAT = 0.05  # how long a leader may stay silent, in seconds
BATCH_BYTES = 256 << 10  # a message is full at this size: it must arrive before its timeout
MIN_STEP = 64  # the fewest entries that a leader goes back after a refusal


def execute(n: Node, cmd: Command) -> Result:
    """Wait until the command is committed.

    Reads go through the log too: only a quorum can confirm that this node's store is up to date.
    """
    try:
        return propose(n, cmd).get(timeout=5)
    except Empty:
        return Result(Status=UNKNOWN)  # not "failed": the entry is in the log and may yet commit


def propose(n: Node, cmd: Command) -> Queue[Result]:
    """Put a command into the leader's log. Its result comes once it is committed."""
    with n.mu:
        done: Queue[Result] = Queue(1)
        if n.role is not Role.LEADER:
            done.put(Result(Status=NOT_LEADER))
            return done
        index = n.log.last()["Index"] + 1
        n.log.append([Entry(Index=index, Command=cmd)])
        n.waiting[index] = done
        advance_commit_index(n)  # a node on its own is a quorum
        return done


def commit(n: Node, index: int) -> None:
    """Apply the entries up to index, and answer the clients that wait for them."""
    while n.commit_index < index:
        n.commit_index += 1
        result = apply_once(n.store, n.log.at(n.commit_index)["Command"])
        if n.commit_index in n.waiting:
            n.waiting.pop(n.commit_index).put(result)


@dataclass
class AppendEntriesArgs:
    PrevLogIndex: int = 0  # the entry just before Entries
    Entries: list[Entry] = field(default_factory=list[Entry])
    LeaderCommit: int = 0


def append_entries(n: Node, args: AppendEntriesArgs) -> Reply:
    """Take entries, on a follower. Success means: my disk has your log up to these entries."""
    with n.mu:
        if args.PrevLogIndex > n.log.last()["Index"]:  # a log has no gaps
            return Reply(Success=False)
        for i, e in enumerate(args.Entries):  # a message may come late or twice: skip what we have
            if e["Index"] > n.log.last()["Index"]:
                n.log.append(args.Entries[i:])
                break
        last_new = args.PrevLogIndex + len(args.Entries)  # the message vouches for nothing later
        commit(n, min(args.LeaderCommit, last_new))
        return Reply(Success=True)


def replicate(n: Node, p: Peer) -> None:
    """Send a follower what it may lack, one message at a time."""
    while True:
        time.sleep(TICK)
        with n.mu:
            if n.role is Role.LEADER and p.match_index < n.log.last()["Index"]:
                send_entries(n, p)


def keep_in_touch(n: Node, p: Peer) -> None:
    """Send heartbeats. Wait for no reply, so that a late reply holds up none of them."""
    while True:
        time.sleep(HEARTBEAT)
        if n.role is Role.LEADER:  # a thread costs time; it checks again, under the lock
            go(send_heartbeat, n, p)


def send_heartbeat(n: Node, p: Peer) -> None:
    """Tell a follower that its leader is alive, and what is committed."""
    with n.mu:
        if n.role is not Role.LEADER:
            return
        args = AppendEntriesArgs(LeaderCommit=n.commit_index)
        args.PrevLogIndex = p.match_index  # it may commit only what it is known to have
        n.call_without_lock(p, "AppendEntries", args)


def send_entries(n: Node, p: Peer) -> None:
    """Send one AppendEntries, and learn from the reply. The caller holds the lock."""
    prev = n.log.at(p.next_index - 1)
    entries = batch(n.log.from_(p.next_index))
    args = AppendEntriesArgs(
        PrevLogIndex=prev["Index"],
        Entries=entries,
        LeaderCommit=n.commit_index,
    )
    reply = n.call_without_lock(p, "AppendEntries", args)
    if reply is None:
        return  # the next tick tries again
    if not reply.Success:  # a wrong guess: go back, twice as far each time. Too far does no harm
        step = MIN_STEP + (n.log.last()["Index"] - prev["Index"])
        p.next_index = max(1, p.next_index - step)
        return
    p.match_index = prev["Index"] + len(entries)  # what was sent: the log may have grown since
    p.next_index = p.match_index + 1
    advance_commit_index(n)


def batch(entries: list[Entry]) -> list[Entry]:
    """Return the entries that go into one message: many small ones, or a single large one."""
    size = 0
    for i, e in enumerate(entries):
        if size >= BATCH_BYTES:
            return entries[:i]
        size += len(to_json(e))
    return entries


def advance_commit_index(n: Node) -> None:
    """Commit the entries that are on a quorum of disks."""
    for index in range(n.commit_index + 1, n.log.last()["Index"] + 1):
        copies = 1 + sum(p.match_index >= index for p in n.peers)  # 1 is the leader's own
        if copies >= n.quorum():
            commit(n, index)
