"""A node's state, and what replication needs of it."""

import threading
from dataclasses import dataclass
from enum import Enum, auto
from queue import Queue

from server import Result, rpc
from store import Store
from wal import Log

TICK = 0.01  # how often a node looks for something to do, in seconds


class Role(Enum):
    FOLLOWER = auto()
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

    Success: bool = False


class Node:
    """One running copy of the store. Whoever calls its methods must hold mu."""

    def __init__(self, my_id: int, peer_addrs: list[str]) -> None:
        self.mu = threading.Lock()  # guards everything below
        self.store = Store()
        self.log = Log()  # No replay: its last entries may not be committed. A quorum will tell.

        self.commit_index = 0  # entries up to here are on a quorum of disks, and applied
        self.waiting: dict[int, Queue[Result]] = {}  # clients, by the index of their entry

        self.role = Role.LEADER if my_id == 1 else Role.FOLLOWER  # until stage 07
        self.peers = [Peer(addr, self.log.last()["Index"] + 1) for addr in peer_addrs]

    def call_without_lock(self, p: Peer, name: str, args: object) -> Reply | None:
        """Send a message, and let go of the lock meanwhile: a dead peer must not hold up the node.

        Return None if no reply came.
        """
        self.mu.release()
        try:
            reply = rpc(p.addr, name, args, Reply)
        finally:
            self.mu.acquire()
        return reply

    def quorum(self) -> int:
        """Return more than half of the nodes, so any two quorums have a node in common."""
        nodes = len(self.peers) + 1
        return nodes // 2 + 1
