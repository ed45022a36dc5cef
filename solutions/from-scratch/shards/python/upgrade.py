"""No part of the lesson: this file guards the logs that earlier answers wrote.

They agree on every parcel that pack has made, but not on one that a person has edited.
Nothing in a log says which of them wrote it, so only the operator can tell.
See docs/upgrading.md.
"""

import base64
import sys

from parcel import read_parcel
from schema import checked
from server import Command, parse_object
from step import parse_step
from wal import Entry, read_file, replace_file


def keep_disputed_log(entries: list[Entry]) -> None:
    """Copy a log that installs an edited parcel, before a snapshot makes our decision final."""
    for e in entries:
        if not installs_edited_parcel(e["Command"]):
            continue
        name = f"wal.disputed-{e['Index']}"
        if read_file(name) is None:
            replace_file(name, read_file("wal") or b"")
        print(
            f"entry {e['Index']} installs an edited parcel, which an earlier program may have read"
            f" differently. If keys are missing, that program can read them from the copy {name}",
            file=sys.stderr,
        )
        return


def installs_edited_parcel(cmd: Command) -> bool:
    if cmd["Op"] != "step":
        return False
    try:
        step, value = parse_step(base64.b64decode(cmd.get("Value", "")))
        fields = parse_object(checked(str, value))
    except (ValueError, RecursionError):  # every answer refuses it
        return False
    label = fields.get("Shard", step["Shard"]), fields.get("Move", step["Move"])
    if step["Do"] != "install" or label != (step["Shard"], step["Move"]):
        return False
    return read_parcel(value, step) != fields
