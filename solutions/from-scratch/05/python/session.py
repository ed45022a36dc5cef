"""Sessions: what the store remembers, so that a write that is sent twice takes effect once."""

from typing import TypedDict

from server import Result


class Session(TypedDict):
    """A client's last write. One is enough: a client sends them one at a time."""

    Seq: int
    Result: Result
