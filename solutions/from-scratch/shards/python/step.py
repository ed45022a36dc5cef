"""The three phases of a move. Each is a command, so the log orders it among the writes."""

from typing import TypedDict

from server import parse_object, utf8
from shard import is_shard

NOT_DUE = 409  # the phase is late, or out of order


class Step(TypedDict):
    Do: str  # freeze, install or drop
    Shard: str
    Move: int  # numbers the shard's moves, from 1: a fencing token


def parse_step(body: bytes) -> tuple[Step, object]:
    """Return a phase and its Value. It is in the log already, so a crash would end every node."""
    fields = parse_object(utf8(body))
    do, shard, move = fields.get("Do"), fields.get("Shard"), fields.get("Move")
    if do not in ("freeze", "install", "drop") or not is_shard(shard):
        raise ValueError("want freeze, install or drop, and one character")
    if type(move) is not int or move < 1:  # isinstance would accept True
        raise ValueError("want a move's number")
    return Step(Do=do, Shard=shard, Move=move), fields.get("Value")
