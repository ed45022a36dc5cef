"""Snapshots: cut the log, and bring back a follower that needs what was cut."""

from dataclasses import asdict, dataclass, field

from node import Node, Peer, Reply
from server import Command
from wal import Entry, placeholder

SNAPSHOT_EVERY = 100  # entries; few, so that you see it happen


def compact(n: Node) -> None:
    """Replace the committed entries with their outcome: a snapshot of the store.

    The snapshot becomes the log's first entry, so no crash can come between saving and cutting.
    """
    if n.commit_index - n.log.first()["Index"] < SNAPSHOT_EVERY:
        return
    first = Entry(  # a new entry: another thread may be sending the old one
        Index=n.commit_index,
        Term=n.log.at(n.commit_index)["Term"],
        Command=Command(Op=""),
        Snapshot=asdict(n.store),  # a deep copy, with the version and the sessions
    )
    n.log.replace([first, *n.log.from_(n.commit_index + 1)])


@dataclass
class InstallSnapshotArgs:
    Term: int = 0
    # The leader's first entry, with the snapshot in it.
    LastIncluded: Entry = field(default_factory=placeholder)


def install_snapshot(n: Node, args: InstallSnapshotArgs) -> Reply:
    """Take a snapshot from the leader, on a follower that is too far behind for AppendEntries.

    Success means the same: my disk has your log up to this entry.
    """
    with n.mu:
        if not n.follow(args.Term):
            return Reply(n.current_term, Success=False)
        # A snapshot that comes late must not wipe out entries that we have acknowledged since.
        if not n.log.has(args.LastIncluded["Index"], args.LastIncluded["Term"]):
            n.log.replace([args.LastIncluded])
            n.restore_snapshot()
        return Reply(n.current_term, Success=True)


def send_snapshot(n: Node, p: Peer) -> None:
    first = n.log.first()
    args = InstallSnapshotArgs(Term=n.current_term, LastIncluded=first)
    reply = n.call_without_lock(p, "InstallSnapshot", args)
    if reply is not None and reply.Success:
        p.match_index = first["Index"]
        p.next_index = first["Index"] + 1
