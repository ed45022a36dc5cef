"""Parcels: all that a shard takes with it to another group."""

from typing import TypedDict

from schema import check_base64, checked
from server import Item, parse_object
from session import Session
from shard import shard_of
from step import Step

MAX_PARCEL = 1 << 20  # bytes; a larger one might never arrive


class Parcel(TypedDict):
    Shard: str  # Shard and Move are the label: the freeze that it was packed for
    Move: int
    Items: list[Item]
    Version: int  # the source's counter: no item shows the version of a deleted key
    Sessions: dict[str, Session]


def read_parcel(value: object, install: Step) -> Parcel | None:
    """Return None unless all of it can be read, and it was packed for this install."""
    try:
        parcel: Parcel = checked(Parcel, parse_object(checked(str, value)))
        for item in parcel["Items"]:
            check_base64(item["value"])
    except (ValueError, RecursionError):
        return None
    if (parcel["Shard"], parcel["Move"]) != (install["Shard"], install["Move"]):
        return None
    if parcel["Version"] >= 1 << 63:  # Python refuses to write a very long number as JSON
        return None
    if any(shard_of(item["key"]) != parcel["Shard"] for item in parcel["Items"]):
        return None
    return parcel
