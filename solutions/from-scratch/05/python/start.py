"""Puts the parts of a node together and starts it."""

import os

from messages import AppendEntriesArgs
from node import Node
from server import cluster, env, go, handle, serve
from wal import lock_dir


def start() -> None:
    os.chdir(env("DIR"))
    lock_dir()
    n = Node(*cluster())
    for p in n.peers:
        go(n.replicate, p)
        go(n.keep_in_touch, p)
    handle("AppendEntries", AppendEntriesArgs, n.append_entries)
    serve(n.execute)
