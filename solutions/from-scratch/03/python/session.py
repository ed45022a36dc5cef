"""Sessions: a write that is sent twice takes effect once."""

from typing import TYPE_CHECKING, TypedDict

from server import NO_SESSION, SUPERSEDED, Command, Result

if TYPE_CHECKING:  # store.py imports this file
    from store import Store


class Session(TypedDict):
    """A client's last write. One is enough: a client sends them one at a time."""

    Seq: int
    Result: Result


def apply_once(s: "Store", cmd: Command) -> Result:
    """Make retries harmless.

    A client that gets no answer cannot tell whether its request or the reply was lost,
    so it sends the same command again, with the same Seq.
    """
    name, seq = cmd.get("Session", ""), cmd.get("Seq", 0)
    if seq == 0:  # a read, or a client without a session
        return s.apply(cmd)
    last = s.sessions.get(name)
    if last is None:
        return Result(Status=NO_SESSION)
    if seq < last["Seq"]:  # a straggler: its client has moved on
        return Result(Status=SUPERSEDED)
    if seq == last["Seq"]:  # a retry: repeat the answer, not the write
        return last["Result"]
    result = s.apply(cmd)
    s.sessions[name] = Session(Seq=seq, Result=result)
    return result
