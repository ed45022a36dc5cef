"""What nodes send each other. The fields of a message are spelt as they are in its JSON."""

import sys
from dataclasses import dataclass, field

from members import list_in
from schema import check_base64, checked
from server import to_json
from store import Store
from wal import Entry, placeholder

BATCH_BYTES = 256 << 10  # a message is full at this size: it must arrive before its timeout


@dataclass
class Reply:
    """The reply to any message."""

    Term: int = 0
    Success: bool = False


@dataclass
class AppendEntriesArgs:
    Term: int = 0
    PrevLogIndex: int = 0  # the entry just before Entries
    PrevLogTerm: int = 0
    Entries: list[Entry] = field(default_factory=list[Entry])
    LeaderCommit: int = 0


@dataclass
class InstallSnapshotArgs:
    Term: int = 0
    # The leader's first entry, with the snapshot in it.
    LastIncluded: Entry = field(default_factory=placeholder)


@dataclass
class RequestVoteArgs:
    Term: int = 0
    CandidateID: int = 0
    LastLogIndex: int = 0
    LastLogTerm: int = 0


def read_entries(values: list[Entry], first_index: int) -> list[Entry] | None:
    """Return the entries of a message, or None, saying why, unless all of them can be applied.

    Once in the log, a bad entry would end the node, and again after every restart.
    """
    try:
        return [checked_entry(value, index) for index, value in enumerate(values, first_index)]
    except (ValueError, RecursionError) as error:  # a list of members may be nested too deeply
        print(f"refused an entry: {error}", file=sys.stderr)
        return None


def checked_entry(value: Entry, index: int) -> Entry:
    e: Entry = checked(Entry, value)
    if e["Index"] != index:
        raise ValueError(f"want index {index}, not {e['Index']}")
    if e["Command"]["Op"] == "put":
        check_base64(e["Command"].get("Value", ""))
    if e["Command"]["Op"] == "members":
        checked(list[int], list_in(e["Command"]))
    return e


def read_snapshot(value: Entry) -> tuple[Entry, Store] | None:
    """Return the entry of an InstallSnapshot and a copy of its store, or None, saying why."""
    try:
        e: Entry = checked(Entry, value)
        snapshot = checked(Store, e.get("Snapshot"))
        if "items" not in snapshot:  # or {} would pass for an empty store
            raise ValueError("Store lacks items")
        for item in snapshot["items"].values():
            check_base64(item["value"])
        return e, Store(**snapshot)
    except ValueError as error:
        print(f"refused a snapshot: {error}", file=sys.stderr)
        return None


def batch(entries: list[Entry]) -> list[Entry]:
    """Return the entries that go into one message: many small ones, or a single large one."""
    size = 0
    for i, e in enumerate(entries):
        if size >= BATCH_BYTES:
            return entries[:i]
        size += len(to_json(e))
    return entries
