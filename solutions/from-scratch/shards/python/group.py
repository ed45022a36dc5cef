"""How steps and clients' commands get into a group's log.

These functions need the node, which imports the store, so they cannot be in step.py or session.py.
"""

import base64
import sys
from collections.abc import Callable

from node import Node
from owner import SHARD_MAP, started_as
from replication import execute
from server import (
    BAD_REQUEST,
    NO_SESSION,
    OK,
    Command,
    Result,
    handlers,
    must,
    parse_object,
    to_json,
    utf8,
)
from shard import GROUP, WRONG_GROUP, is_shard, writes_plan


def execute_step(n: Node, body: bytes) -> Result:
    if not GROUP:  # a store without a group keeps all its keys
        return Result(Status=BAD_REQUEST)
    try:
        fields = parse_object(utf8(body))
    except (ValueError, RecursionError):
        return Result(Status=BAD_REQUEST)

    meant_for, shard = fields.get("Group"), fields.get("Shard")
    if isinstance(meant_for, str) and meant_for not in ("", GROUP):
        warning = f"a step for group {meant_for!r} has come to group {GROUP!r}"
        print(f"{warning}. Correct ROUTES at the shard map", file=sys.stderr)
        return Result(Status=WRONG_GROUP)
    if fields.get("Do") == "check" and is_shard(shard):
        read = Command(Op="list", Key=shard, After="", Limit=1)  # 200 only where it is served
        return Result(Status=execute(n, read)["Status"])
    return execute(n, Command(Op="step", Value=base64.b64encode(body).decode()))


def execute_in_group(n: Node, cmd: Command) -> Result:
    """Execute a client's command, even if its session was opened at another group.

    The open is an entry of its own, because an old entry that got 410 must get it in every replay.
    """
    if started_as() == SHARD_MAP and writes_plan(cmd):
        return Result(Status=BAD_REQUEST)
    result = execute(n, cmd)
    if not GROUP or result["Status"] != NO_SESSION:
        return result
    opened = execute(n, Command(Op="open", Session=cmd.get("Session", "")))
    return execute(n, cmd) if opened["Status"] == OK else opened


def handle_raw(name: str, f: Callable[[bytes], Result]) -> None:
    """Like handle, but give f the body unread, so that even a 400 is a Status in the answer."""

    def handler(body: bytes) -> bytes:
        with must():
            return to_json(f(body))

    handlers[f"POST /rpc/{name}"] = handler
