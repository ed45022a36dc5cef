"""A node's state, and the rules that replication, snapshots and elections share."""

import copy
import json
import random
import threading
import time
from dataclasses import dataclass
from enum import Enum, auto
from queue import Queue

from server import UNKNOWN, Result, rpc, to_json
from store import Store
from wal import Log, read_file, replace_file

TICK = 0.01  # how often a node looks for something to do, in seconds
ELECTION_TIMEOUT = 0.4


class Role(Enum):
    FOLLOWER = auto()
    CANDIDATE = auto()
    LEADER = auto()


@dataclass
class Peer:
    """What the leader knows about another node."""

    addr: str
    next_index: int  # the next entry to send it: a guess
    match_index: int = 0  # the last entry known to be on its disk


@dataclass
class Reply:
    """The reply to any message. The fields of a message are spelt as they are in its JSON."""

    Term: int = 0
    Success: bool = False


class Node:
    """One running copy of the store. Whoever calls its methods must hold mu."""

    def __init__(self, my_id: int, peer_addrs: list[str]) -> None:
        self.id = my_id
        self.mu = threading.Lock()  # guards everything below
        self.store = Store()
        self.log = Log()  # No replay: its last entries may not be committed. A quorum will tell.

        self.commit_index = 0  # entries up to here are on a quorum of disks, and applied
        self.waiting: dict[int, Queue[Result]] = {}  # clients, by the index of their entry

        self.role = Role.FOLLOWER
        self.peers = [Peer(addr, self.log.last()["Index"] + 1) for addr in peer_addrs]

        self.current_term = 0  # the latest term that this node has seen; on disk
        self.voted_for = 0  # who has its vote in that term, or 0; on disk
        self.votes = 0  # how many it has received, as a candidate
        self.deadline = 0.0  # when it gives up waiting for a leader

        self.restore_snapshot()
        self.restore_vote()
        self.reset_election_timer()

    def restore_snapshot(self) -> None:
        """Set the store to what it was at the log's first entry."""
        first = self.log.first()
        self.store = Store(**copy.deepcopy(first.get("Snapshot", {})))
        self.commit_index = first["Index"]

    def persist(self, term: int, voted_for: int) -> None:
        """Save the vote before any message: a node that forgot it could vote twice in a term."""
        replace_file("vote", to_json([term, voted_for]))
        self.current_term = term
        self.voted_for = voted_for

    def restore_vote(self) -> None:
        data = read_file("vote")
        if data is None:  # the first start: term 0, and no vote
            return
        self.current_term, self.voted_for = json.loads(data)

    def reset_election_timer(self) -> None:
        """Draw lots, so that two nodes rarely become candidates at the same moment."""
        self.deadline = time.monotonic() + random.uniform(ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT)

    def observe(self, term: int) -> None:
        """Apply the rule for every message: whoever sees a later term becomes a follower in it."""
        if term <= self.current_term:
            return
        self.role = Role.FOLLOWER
        self.persist(term, 0)
        for done in self.waiting.values():
            done.put(Result(Status=UNKNOWN))  # the next leader may keep its entry, or replace it
        self.waiting.clear()

    def follow(self, term: int) -> bool:
        """Accept the sender of a message as the leader, unless its term is over."""
        if term < self.current_term:
            return False
        self.observe(term)
        self.role = Role.FOLLOWER  # a candidate in this term has lost
        self.reset_election_timer()
        return True

    def call_without_lock(self, p: Peer, name: str, args: object) -> Reply | None:
        """Send a message, and let go of the lock meanwhile: a dead peer must not hold up the node.

        Return None if no reply came.
        """
        term = self.current_term
        self.mu.release()
        try:
            reply = rpc(p.addr, name, args, Reply)
        finally:
            self.mu.acquire()
        if reply is not None:
            self.observe(reply.Term)
        if self.current_term != term:  # a reply to an earlier term means nothing now
            return None
        return reply

    def quorum(self) -> int:
        """Return more than half of the nodes, so any two quorums have a node in common."""
        nodes = len(self.peers) + 1
        return nodes // 2 + 1
