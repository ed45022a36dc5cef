"""Shards: how the keys are divided among the groups."""

import os
from typing import TypeGuard

from server import Command

WRONG_GROUP = 421  # it did not happen: ask another group

GROUP = os.environ.get("GROUP", "")  # without one, the store serves every key
FIRST_GROUP = "a"  # begins with every shard


def shard_of(key: str) -> str:
    return key[:1]


def is_shard(value: object) -> TypeGuard[str]:
    """Report whether a value from JSON is one character. A surrogate is only half of one."""
    return isinstance(value, str) and len(value) == 1 and not "\ud800" <= value <= "\udfff"


def keys_of(cmd: Command) -> list[str]:
    """Return every key that a command touches. For a list, that is its prefix, if it has one."""
    if "Txn" in cmd:
        txn = cmd["Txn"]
        return [*txn["If"], *txn["Put"], *txn["Delete"]]  # another group's key would look absent
    key = cmd.get("Key")
    return [key] if key else []


def writes_plan(cmd: Command) -> bool:
    """Report whether a command writes a key under which the shard map keeps a plan."""
    if "Txn" in cmd:
        return any(is_shard(key) for key in [*cmd["Txn"]["Put"], *cmd["Txn"]["Delete"]])
    return cmd.get("Op") in ("put", "delete") and is_shard(cmd.get("Key"))
