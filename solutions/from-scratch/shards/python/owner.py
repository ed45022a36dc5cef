"""Whose directory this is. The log says so, and a start that says otherwise is refused."""

import os
import sys
from dataclasses import asdict

from node import Node
from shard import GROUP, begins_with_every_shard, is_group
from wal import read_file, replace_file

# The owners of a directory, apart from "group NAME".
SHARD_MAP = "the shard map"
UNSHARDED = "a store without a group"


def started_as() -> str:
    """Return the owner that the environment names."""
    if GROUP:
        return f"group {GROUP}"
    return SHARD_MAP if os.environ.get("ROUTES") else UNSHARDED


def claim(n: Node, owner: str) -> None:
    """Write owner into the log's first entry, where every replay begins, or end the program.

    This must run before any entry is applied.
    """
    had = n.store.owner
    if had == owner:
        return
    is_empty = n.log.last()["Index"] == 0  # no entry can change its meaning
    serves_the_same = had == UNSHARDED and begins_with_every_shard(owner)
    if not is_empty and not serves_the_same:
        started = f"but this node was started as {owner}"
        if had:
            sys.exit(f"DIR belongs to {had}, {started}. Correct GROUP and ROUTES, or DIR")
        if not is_group(owner) and has_steps(n):
            sys.exit(f"DIR belongs to a group, {started}. Set GROUP as it was, or correct DIR")
        # The log names no owner, so we must believe the operator.
        replace_file("wal.old", read_file("wal") or b"")
        undo = "If that is wrong, stop this node and rename wal.old to wal"
        print(f"DIR now belongs to {owner}. {undo}", file=sys.stderr)

    n.store.owner = owner
    entries = n.log.from_(n.log.first()["Index"])
    entries[0] = entries[0].copy()
    entries[0]["Snapshot"] = asdict(n.store)
    n.log.replace(entries)


def has_steps(n: Node) -> bool:
    """Report whether a step has ever got into this log. Only a group lets one in."""
    entries = n.log.from_(n.log.first()["Index"])
    return bool(n.store.steps) or any(e["Command"]["Op"] == "step" for e in entries)
