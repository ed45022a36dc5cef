"""A node: its state, and how it replicates and cuts its log."""

import math
import threading
import time
from dataclasses import asdict, dataclass
from enum import Enum, auto
from queue import Empty, Queue

from messages import (
    AppendEntriesArgs,
    InstallSnapshotArgs,
    Reply,
    batch,
    read_entries,
    read_snapshot,
)
from schema import checked
from server import NOT_LEADER, UNKNOWN, Command, Result, go, rpc
from store import Store
from wal import Entry, Log

TICK = 0.01  # how often a node looks for something to do, in seconds
HEARTBEAT = 0.05  # how long a leader may stay silent
MIN_STEP = 64  # the fewest entries that a leader goes back after a refusal
SNAPSHOT_EVERY = 100  # entries; few, so that you see it happen


class Role(Enum):
    FOLLOWER = auto()
    LEADER = auto()


@dataclass
class Peer:
    """What the leader knows about another node."""

    addr: str
    next_index: int  # the next entry to send it: a guess
    match_index: int = 0  # the last entry known to be on its disk
    silent: bool = False  # whether the last call got no reply
    refused_at: float = -math.inf  # when it last refused a snapshot


class Node:
    """One running copy of the store.

    A method that a request or a thread begins with takes mu. The others expect it to be held.
    """

    def __init__(self, my_id: int, peer_addrs: list[str]) -> None:
        self.mu = threading.Lock()  # guards everything below
        self.store = Store()
        self.log = Log()  # No replay: its last entries may not be committed. A quorum will tell.

        self.commit_index = 0  # entries up to here are on a quorum of disks, and applied
        self.waiting: dict[int, Queue[Result]] = {}  # clients, by the index of their entry

        self.role = Role.LEADER if my_id == 1 else Role.FOLLOWER  # until stage 07
        self.peers = [Peer(addr, self.log.last()["Index"] + 1) for addr in peer_addrs]

        self.restore_snapshot()

    # Commands: into the log, and from there into the store.

    def execute(self, cmd: Command) -> Result:
        """Wait until the command is committed.

        Reads go through the log too: only a quorum can confirm that this store is up to date.
        """
        try:
            return self.propose(cmd).get(timeout=5)
        except Empty:
            return Result(Status=UNKNOWN)  # not "failed": the entry may yet commit

    def propose(self, cmd: Command) -> Queue[Result]:
        """Put a command into the leader's log. Its result comes once it is committed."""
        with self.mu:
            done: Queue[Result] = Queue(1)
            if self.role is not Role.LEADER:
                done.put(Result(Status=NOT_LEADER))
                return done
            index = self.log.last()["Index"] + 1
            self.log.append([Entry(Index=index, Command=cmd)])
            self.waiting[index] = done
            self.advance_commit_index()  # a node on its own is a quorum
            return done

    def commit(self, index: int) -> None:
        """Apply the entries up to index, and answer the clients that wait for them."""
        while self.commit_index < index:
            self.commit_index += 1
            result = self.store.apply_once(self.log.at(self.commit_index)["Command"])
            if self.commit_index in self.waiting:
                self.waiting.pop(self.commit_index).put(result)
        self.compact()

    # Replication: the leader copies its log to the followers, and commits what a quorum has.

    def append_entries(self, args: AppendEntriesArgs) -> Reply:
        """Take entries, on a follower. Success means: my disk has your log up to these entries."""
        with self.mu:
            if args.PrevLogIndex > self.log.last()["Index"]:  # a log has no gaps
                return Reply(Success=False)
            entries = read_entries(args.Entries, args.PrevLogIndex + 1)
            if entries is None:
                return Reply(Success=False)
            for i, e in enumerate(entries):  # a message may come late or twice: skip what we have
                if e["Index"] > self.log.last()["Index"]:
                    self.log.append(entries[i:])
                    break
            last_new = args.PrevLogIndex + len(entries)  # the message vouches for nothing later
            self.commit(min(args.LeaderCommit, last_new))
            return Reply(Success=True)

    def replicate(self, p: Peer) -> None:
        """Send a follower what it may lack, one message at a time."""
        while True:
            time.sleep(TICK)
            with self.mu:
                is_behind = p.match_index < self.log.last()["Index"]
                # Entries are costly to encode, so a silent peer must first answer a heartbeat.
                if self.role is Role.LEADER and is_behind and not p.silent:
                    self.send_entries(p)

    def keep_in_touch(self, p: Peer) -> None:
        """Send heartbeats. Wait for no reply, so that a late reply holds up none of them."""
        while True:
            time.sleep(HEARTBEAT)
            if self.role is Role.LEADER:  # a thread costs time; it checks again, under the lock
                go(self.send_heartbeat, p)

    def send_heartbeat(self, p: Peer) -> None:
        """Tell a follower that its leader is alive, and what is committed."""
        with self.mu:
            if self.role is not Role.LEADER:
                return
            args = AppendEntriesArgs(LeaderCommit=self.commit_index)
            args.PrevLogIndex = p.match_index  # it may commit only what it is known to have
            self.call_without_lock(p, "AppendEntries", args)

    def send_entries(self, p: Peer) -> None:
        """Send one AppendEntries, and learn from the reply."""
        if p.next_index <= self.log.first()["Index"]:  # what it lacks is no longer in the log
            self.send_snapshot(p)
            return
        prev = self.log.at(p.next_index - 1)
        entries = batch(self.log.from_(p.next_index))
        args = AppendEntriesArgs(
            PrevLogIndex=prev["Index"],
            Entries=entries,
            LeaderCommit=self.commit_index,
        )
        reply = self.call_without_lock(p, "AppendEntries", args)
        if reply is None:
            return  # replicate tries again
        if not reply.Success:  # a wrong guess: go back, twice as far each time. Too far is harmless
            step = MIN_STEP + (self.log.last()["Index"] - prev["Index"])
            p.next_index = max(1, p.next_index - step)
            return
        p.match_index = prev["Index"] + len(entries)  # what was sent: the log may have grown since
        p.next_index = p.match_index + 1
        self.advance_commit_index()

    def call_without_lock(self, p: Peer, name: str, args: object) -> Reply | None:
        """Send a message, and let go of the lock meanwhile: a dead peer must not hold up the node.

        Return None if no reply came.
        """
        self.mu.release()
        try:
            reply = rpc(p.addr, name, args, Reply)
        finally:
            self.mu.acquire()
        p.silent = reply is None
        return reply

    def advance_commit_index(self) -> None:
        """Commit the entries that are on a quorum of disks."""
        for index in range(self.commit_index + 1, self.log.last()["Index"] + 1):
            copies = 1 + sum(p.match_index >= index for p in self.peers)  # 1 is the leader's own
            if copies >= self.quorum():
                self.commit(index)

    def quorum(self) -> int:
        """Return more than half of the nodes, so any two quorums have a node in common."""
        nodes = len(self.peers) + 1
        return nodes // 2 + 1

    # Snapshots: cut the log, and bring back a follower that needs what was cut.

    def compact(self) -> None:
        """Replace the committed entries with their outcome: a snapshot of the store.

        The snapshot becomes the log's first entry, so no crash can come between saving and cutting.
        """
        if self.commit_index - self.log.first()["Index"] < SNAPSHOT_EVERY:
            return
        first = Entry(  # a new entry: another thread may be sending the old one
            Index=self.commit_index,
            Command=Command(Op=""),
            Snapshot=asdict(self.store),  # a deep copy, with the version and the sessions
        )
        self.log.replace([first, *self.log.from_(self.commit_index + 1)])

    def restore_snapshot(self) -> None:
        """Set the store to what it was at the log's first entry."""
        first = self.log.first()
        self.store = Store(**checked(Store, first.get("Snapshot", {})))  # checked makes a copy
        self.commit_index = first["Index"]

    def send_snapshot(self, p: Peer) -> None:
        if time.monotonic() - p.refused_at < 1:  # it would only refuse again
            return
        first = self.log.first()
        args = InstallSnapshotArgs(LastIncluded=first)
        reply = self.call_without_lock(p, "InstallSnapshot", args)
        if reply is not None and not reply.Success:
            p.refused_at = time.monotonic()
        if reply is not None and reply.Success:
            p.match_index = first["Index"]
            p.next_index = first["Index"] + 1

    def install_snapshot(self, args: InstallSnapshotArgs) -> Reply:
        """Take a snapshot from the leader, on a follower that is too far behind for AppendEntries.

        Success means the same: my disk has your log up to this entry.
        """
        snapshot = read_snapshot(args.LastIncluded)  # slow, so not under the lock
        with self.mu:
            if snapshot is None:
                return Reply(Success=False)
            first, store = snapshot
            # A snapshot that comes late must not wipe out entries that we have acknowledged since.
            if first["Index"] > self.log.last()["Index"]:
                self.log.replace([first])
                self.store = store
                self.commit_index = first["Index"]
            return Reply(Success=True)
