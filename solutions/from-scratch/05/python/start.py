"""Puts the parts of a node together and starts it."""

import os
from functools import partial

from node import Node
from replication import AppendEntriesArgs, append_entries, execute, keep_in_touch, replicate
from server import cluster, env, go, handle, serve


def start() -> None:
    os.chdir(env("DIR"))
    n = Node(*cluster())
    for p in n.peers:
        go(replicate, n, p)
        go(keep_in_touch, n, p)
    handle("AppendEntries", AppendEntriesArgs, partial(append_entries, n))
    serve(partial(execute, n))
