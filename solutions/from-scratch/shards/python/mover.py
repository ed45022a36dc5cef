"""The mover. It runs on the leader of the shard map, and uses the map as any client would."""

import base64
import os
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace

from server import (
    BAD_REQUEST,
    CONFLICT,
    NOT_FOUND,
    NOT_LEADER,
    OK,
    UNKNOWN,
    Command,
    Result,
    decode,
    rpc,
    to_json,
)
from shard import FIRST_GROUP, WRONG_GROUP, is_shard
from step import NOT_DUE


def read_routes() -> dict[str, list[str]]:
    """Return the addresses of each group's nodes."""
    text = os.environ.get("ROUTES", "")
    routes: dict[str, list[str]] = {}
    for route in text.split(",") if text else []:
        name, _, addr = route.partition("=")
        if not name or not addr:
            sys.exit(f"want ROUTES=a=127.0.0.1:7071,b=127.0.0.1:7072, not {text}")
        routes.setdefault(name, []).append(addr)
    return routes


ROUTES = read_routes()


@dataclass
class MoveArgs:
    Shard: str = ""
    To: str = ""


@dataclass
class Plan:
    """A shard's latest move. It is in the map before the first phase, so anybody can finish it."""

    Move: int = 0
    From: str = ""
    To: str = ""
    Done: bool = False


@dataclass
class StepArgs:
    Do: str = ""
    Shard: str = ""
    Move: int = 0
    Value: str = ""  # for install: the parcel
    Group: str = ""  # the group that the phase is meant for


@dataclass
class StepReply:
    Status: int = 0
    Value: str = ""  # for freeze: the parcel


class Mover:
    def __init__(self, execute: Callable[[Command], Result]) -> None:
        self.execute = execute  # at the shard map

    def move(self, body: bytes) -> Result:
        """Bring a shard to a group. Hold no lock: compare-and-set chooses between movers."""
        try:
            args = decode(MoveArgs, body)
        except (ValueError, RecursionError):
            return Result(Status=BAD_REQUEST)
        if not is_shard(args.Shard) or args.To not in ROUTES:
            return Result(Status=BAD_REQUEST)

        while found := self.read_plan(args.Shard):
            plan, version = found
            if not plan.Done:  # whoever wrote it
                if not carry_out(args.Shard, plan):
                    break
                plan = replace(plan, Done=True)
            elif plan.To != args.To:
                plan = Plan(Move=plan.Move + 1, From=plan.To, To=args.To)
            else:
                return confirm(args)
            # After a conflict, the next round reads the winner's plan.
            if self.write_plan(args.Shard, plan, version) not in (OK, CONFLICT):
                break
        return Result(Status=UNKNOWN)

    def read_plan(self, shard: str) -> tuple[Plan, int] | None:
        """Return a shard's plan and its version, or None if the map cannot tell."""
        result = self.execute(Command(Op="get", Key=shard))
        if result["Status"] == NOT_FOUND:
            return Plan(To=FIRST_GROUP, Done=True), 0
        if result["Status"] != OK:
            return None
        try:
            plan = decode(Plan, base64.b64decode(result.get("Value", "")))
        except (ValueError, RecursionError):  # a client has put something else there
            return None
        return plan, result.get("Version", 0)

    def write_plan(self, shard: str, plan: Plan, version: int) -> int:
        """Write only over the version that was read, so that a move's number is given out once."""
        value = base64.b64encode(to_json(vars(plan))).decode()
        put = Command(Op="put", Key=shard, Value=value, IfVersion=version)
        return self.execute(put)["Status"]


def confirm(args: MoveArgs) -> Result:
    """Answer 200 only if the group itself says that it serves the shard. The map may be wrong."""
    reply = ask(args.To, StepArgs("check", args.Shard))
    return Result(Status=OK if reply.Status == OK else UNKNOWN)


def carry_out(shard: str, plan: Plan) -> bool:
    """Send the three phases, and report whether the move is over.

    Each step waits for a 200 for the one before: a drop after silence could delete the only copy.
    """
    reply = ask(plan.From, StepArgs("freeze", shard, plan.Move))
    if reply.Status == NOT_DUE:  # the source is past its freeze, so the shard has arrived
        return True
    if reply.Status == OK:
        reply = ask(plan.To, StepArgs("install", shard, plan.Move, reply.Value))
    if reply.Status == OK:
        reply = ask(plan.From, StepArgs("drop", shard, plan.Move))
    return reply.Status == OK


def ask(group: str, args: StepArgs) -> StepReply:
    """Send a phase to one node of a group after another, until the leader answers."""
    for addr in ROUTES.get(group, []):
        reply = rpc(addr, "Step", replace(args, Group=group), StepReply)
        if reply is not None and reply.Status not in (NOT_LEADER, WRONG_GROUP):
            return reply
    return StepReply(UNKNOWN)
