"""A node's state, and the lock that guards it."""

import threading

from server import Command, Result
from store import Store
from wal import Entry, Log


class Node:
    """One running copy of the store."""

    def __init__(self) -> None:
        self.mu = threading.Lock()  # guards everything below
        self.store = Store()
        self.log = Log()
        for e in self.log.entries[1:]:  # replay: the same commands give the same store
            self.store.apply_once(e["Command"])

    def execute(self, cmd: Command) -> Result:
        """Let one command in at a time.

        The lock covers the whole command, not each access to the map: nobody may come
        between checking a version and writing.
        """
        with self.mu:
            if cmd["Op"] not in ("get", "list"):  # write ahead: first the disk, then the map
                self.log.append([Entry(Index=self.log.last()["Index"] + 1, Command=cmd)])
            return self.store.apply_once(cmd)
