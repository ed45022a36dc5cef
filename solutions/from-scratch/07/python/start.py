"""Puts the parts of a node together and starts it."""

import os
from functools import partial

from election import RequestVoteArgs, request_vote, run_election_timer
from node import Node
from replication import AppendEntriesArgs, append_entries, execute, keep_in_touch, replicate
from server import cluster, env, go, handle, serve
from snapshot import InstallSnapshotArgs, install_snapshot


def start() -> None:
    os.chdir(env("DIR"))
    n = Node(*cluster())
    for p in n.peers:
        go(replicate, n, p)
        go(keep_in_touch, n, p)
    handle("AppendEntries", AppendEntriesArgs, partial(append_entries, n))
    handle("InstallSnapshot", InstallSnapshotArgs, partial(install_snapshot, n))
    handle("RequestVote", RequestVoteArgs, partial(request_vote, n))
    go(run_election_timer, n)
    serve(partial(execute, n))
