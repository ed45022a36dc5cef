"""The write-ahead log, and files that survive a power failure."""

import errno
import fcntl
import json
import os
import sys
from pathlib import Path
from typing import Any, NotRequired, TypedDict

from server import Command, must, to_json

SECTOR = 512  # bytes


class Entry(TypedDict):
    """A command and its place in the log. Messages share it, so it must not be changed."""

    Index: int
    Term: int  # the term of the leader that made the entry
    Command: Command
    Snapshot: NotRequired[dict[str, Any]]  # in the first entry only: the store up to Index


def placeholder() -> Entry:
    """Return the entry at index 0, which is there so that every entry has one before it."""
    return Entry(Index=0, Term=0, Command=Command(Op=""))


class Log:
    """The write-ahead log: a file with one line of JSON for each entry."""

    def __init__(self) -> None:
        self.load()

    def load(self) -> None:
        self.file = open("wal", "ab")  # noqa: SIM115 (it stays open)
        found = Path("wal").read_bytes()
        data = without_torn_tail(found)
        self.entries: list[Entry] = [json.loads(line) for line in data.splitlines()]
        if len(data) < len(found):
            save_tail(found[len(data) :])
        self.file.truncate(len(data))  # only now: a damaged log must stay as it is

        fsync("wal")  # the last run may have died between a write and its fsync
        fsync(".")  # a file's name is in its directory, which must reach the disk as well

        if not self.entries:
            self.append([placeholder()])

    def append(self, entries: list[Entry]) -> None:
        """Add entries to the log.

        After an error nobody knows what the file holds, so the program ends before
        another thread can get the lock, and the next start finds out.
        """
        with must():
            self.file.write(to_json(*entries))
            self.file.flush()  # write only reaches Python's buffer
            sync(self.file.fileno())  # flush only reaches the kernel's memory
        self.entries.extend(entries)

    def first(self) -> Entry:
        return self.entries[0]

    def last(self) -> Entry:
        return self.entries[-1]

    def at(self, index: int) -> Entry:
        return self.entries[self.position(index)]

    def from_(self, index: int) -> list[Entry]:
        """Return the entries from index on, in a new list that is safe to use without the lock."""
        return self.entries[self.position(index) :]

    def position(self, index: int) -> int:
        if index < self.first()["Index"]:  # Python would count from the end of the list
            raise IndexError(f"entry {index} is no longer in the log")
        return index - self.first()["Index"]

    def replace(self, entries: list[Entry]) -> None:
        """Swap the whole log for another."""
        with must():
            replace_file("wal", to_json(*entries))
            self.file.close()
            self.load()

    def has(self, index: int, term: int) -> bool:
        """Report whether the log holds this very entry."""
        if index <= self.first()["Index"]:
            return True  # in the snapshot: committed, and so the same on every node
        return index <= self.last()["Index"] and self.at(index)["Term"] == term

    def truncate(self, index: int) -> None:
        """Drop the entries from index on, if there are any."""
        if index <= self.last()["Index"]:
            self.replace(self.entries[: self.position(index)])


def lock_dir() -> None:
    """Keep a second store out of DIR: it would take this one's latest write for a torn tail.

    The kernel releases the lock when the program ends, even by kill -9.
    """
    try:
        fcntl.flock(os.open(".", os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        sys.exit(f"cannot lock DIR; stop the store that is running in it: {error}")


def without_torn_tail(data: bytes) -> bytes:
    """Cut off the half line that a crash may leave. Nobody was told that it was safe."""
    written = before_hole(data)
    whole = written[: written.rfind(b"\n") + 1]
    if not whole and len(data) > len(to_json(placeholder())):  # line 1 is synced before any other
        sys.exit("wal is damaged in its first line: repair it, but do not cut it")
    return whole


def before_hole(data: bytes) -> bytes:
    """Drop everything from the first hole on. End the program if a zero is not in a hole.

    A disk saves the sectors of a write in any order, so a power failure can leave one out. That
    is a hole: zeros from where the write or the sector begins, up to the end of the sector.
    """
    # One zero at the start of a line may be a hole or damage. Either way, we know what it hides.
    data = data.replace(b'\n\0"', b'\n{"')
    zero = data.find(0)  # JSON never holds a zero byte
    if zero < 0:
        return data
    begins_well = zero % SECTOR == 0 or data[:zero].endswith(b"\n")
    next_sector = (zero // SECTOR + 1) * SECTOR
    if not begins_well or any(data[zero:next_sector]):
        sys.exit(f"wal is damaged at byte {zero}: repair it, but do not cut it")
    return data[:zero]


def save_tail(tail: bytes) -> None:
    """Append to wal.cut what is about to be cut off.

    Without checksums, damage to acknowledged entries can look exactly like a torn tail.
    """
    with open("wal.cut", "ab") as cut:
        cut.write(tail)
    fsync("wal.cut")
    fsync(".")
    print(f"wal has a torn or damaged tail: moving {len(tail)} bytes to wal.cut", file=sys.stderr)


def read_file(name: str) -> bytes | None:
    """Return None for a missing file. Any other error must not pass for "no data"."""
    try:
        return Path(name).read_bytes()
    except FileNotFoundError:
        return None


def replace_file(name: str, data: bytes) -> None:
    """Replace a file atomically: a crash leaves the old file or the new one, never a mixture."""
    with must():
        Path(name + ".new").write_bytes(data)
        fsync(name + ".new")
        os.replace(name + ".new", name)
        fsync(".")


def fsync(name: str) -> None:
    fd = os.open(name, os.O_RDONLY)
    sync(fd)
    os.close(fd)


def sync(fd: int) -> None:
    if sys.platform == "darwin":  # there, plain fsync stops at the drive's cache
        try:
            fcntl.fcntl(fd, fcntl.F_FULLFSYNC)
            return
        except OSError as error:
            if error.errno != errno.ENOTSUP:  # a network share offers only plain fsync
                raise
    os.fsync(fd)
