"""Lists of members: what the environment says about the machines, and what a command says."""

import json
import os
import sys

from server import Command, number


def peer_ids() -> list[int]:
    """Return the numbers in PEERS, in the same order as the addresses that cluster returns."""
    peers = os.environ.get("PEERS")
    if not peers:
        return []
    return [number(peer.partition("=")[0]) for peer in peers.split(",")]


def first_members(machines: list[int]) -> list[int]:
    """Return the list in MEMBERS=1,2,3. Without that variable, all machines are members."""
    text = os.environ.get("MEMBERS")
    if not text:
        return sorted(machines)
    ids = [number(name) for name in text.split(",")]
    if not is_valid(ids, machines):
        sys.exit(f"want MEMBERS=1,2,3 (numbers from ID and PEERS, each once), not {text}")
    return sorted(ids)


def is_valid(ids: list[int], machines: list[int]) -> bool:
    """Report whether a list names at least one machine, none twice, and nothing else."""
    known = all(type(i) is int and i in machines for i in ids)  # True would pass for 1
    return known and 0 < len(ids) == len(set(ids))


def list_in(cmd: Command) -> list[int]:
    """Return the list that a command "members" holds."""
    return json.loads(cmd.get("Value", ""))
