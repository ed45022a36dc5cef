"""The write-ahead log, and files that survive a power failure."""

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
    Command: Command
    Snapshot: NotRequired[dict[str, Any]]  # in the first entry only: the store up to Index


def placeholder() -> Entry:
    """Return the entry at index 0, which is there so that every entry has one before it."""
    return Entry(Index=0, Command=Command(Op=""))


class Log:
    """The write-ahead log: a file with one line of JSON for each entry."""

    def __init__(self) -> None:
        self.open()

    def open(self) -> None:
        self.file = open("wal", "ab")  # noqa: SIM115 (it stays open)
        data = without_torn_tail(Path("wal").read_bytes())
        self.file.truncate(len(data))

        fsync("wal")  # the last run may have died between a write and its fsync
        fsync(".")  # a file's name is in its directory, which must reach the disk as well

        self.entries: list[Entry] = [json.loads(line) for line in data.splitlines()]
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
            self.open()


def without_torn_tail(data: bytes) -> bytes:
    """Cut off the half line that a crash may leave. Nobody was told that it was safe."""
    # A disk saves the sectors of a write in any order, so a power failure can leave one out.
    # That is a hole: zeros, up to the end of the sector.
    first_zero = data.find(0)  # JSON never holds a zero byte
    if first_zero >= 0:
        next_sector = (first_zero // SECTOR + 1) * SECTOR
        end = min(next_sector, len(data))
        if data[end - 1] == 0:  # a stray 0 is corruption, not a hole: its line must fail to parse
            data = data[:first_zero]
    return data[: data.rfind(b"\n") + 1]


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
        fcntl.fcntl(fd, fcntl.F_FULLFSYNC)
    else:
        os.fsync(fd)
