"""Whose directory this is. The log says so, and Node.claim refuses a start that says otherwise."""

import os

from shard import FIRST_GROUP, GROUP

# The owners of a directory, apart from "group NAME".
SHARD_MAP = "the shard map"
UNSHARDED = "a store without a group"


def started_as() -> str:
    """Return the owner that the environment names."""
    if GROUP:
        return f"group {GROUP}"
    return SHARD_MAP if os.environ.get("ROUTES") else UNSHARDED


def is_group(owner: str) -> bool:
    return owner.startswith("group ")


def begins_with_every_shard(owner: str) -> bool:
    return owner == f"group {FIRST_GROUP}" or not is_group(owner)
