"""A node's state, and the lock that guards it."""

import threading

from server import Command, Result
from store import Store


class Node:
    """One running copy of the store."""

    def __init__(self) -> None:
        self.mu = threading.Lock()  # guards everything below
        self.store = Store()

    def execute(self, cmd: Command) -> Result:
        """Let one command in at a time.

        The lock covers the whole command, not each access to the map: nobody may come
        between checking a version and writing.
        """
        with self.mu:
            return self.store.apply_once(cmd)
