"""The state machine: a map with versions."""

import base64
import json
from dataclasses import dataclass, field

from owner import begins_with_every_shard
from parcel import MAX_PARCEL, Parcel, read_parcel
from server import (
    BAD_REQUEST,
    CONFLICT,
    NO_SESSION,
    NOT_FOUND,
    OK,
    SUPERSEDED,
    Command,
    Item,
    Result,
    Txn,
)
from session import Session
from shard import WRONG_GROUP, keys_of, shard_of
from step import NOT_DUE, Step, parse_step


@dataclass
class Store:
    """A state machine: the same commands in the same order always give the same store."""

    items: dict[str, Item] = field(default_factory=dict[str, Item])
    version: int = 0  # counts the writes, so that no two of them share a version
    sessions: dict[str, Session] = field(default_factory=dict[str, Session])
    # For each shard that has come or gone, the last phase that this group took.
    steps: dict[str, Step] = field(default_factory=dict[str, Step])
    owner: str = ""  # whose log this is, such as "group b"; "" until claim has run

    def apply_once(self, cmd: Command) -> Result:
        """Make retries harmless.

        A client that gets no answer cannot tell whether its request or the reply was lost,
        so it sends the same command again, with the same Seq.
        """
        name, seq = cmd.get("Session", ""), cmd.get("Seq", 0)
        if seq == 0:  # a read, or a client without a session
            return self.apply(cmd)
        last = self.sessions.get(name)
        if last is None:
            return Result(Status=NO_SESSION)
        if seq < last["Seq"]:  # a straggler: its client has moved on
            return Result(Status=SUPERSEDED)
        if seq == last["Seq"]:  # a retry: repeat the answer, not the write
            return last["Result"]
        result = self.apply(cmd)
        if result["Status"] != WRONG_GROUP:  # the shard may have arrived when the client retries
            self.sessions[name] = Session(Seq=seq, Result=result)
        return result

    def apply(self, cmd: Command) -> Result:
        """Carry out one command."""
        if not all(self.serves(shard_of(key)) for key in keys_of(cmd)):
            return Result(Status=WRONG_GROUP)
        match cmd:
            case {"Op": "get", "Key": key}:
                return self.get(key)
            case {"Op": "put" | "delete", "Key": key}:
                return self.write(key, cmd)
            case {"Op": "list", "Key": prefix, "After": after, "Limit": limit}:
                return self.list_items(prefix, after, limit)
            case {"Op": "open", "Session": name}:
                # With a session, a client can retry safely.
                # A parcel may have brought this session already, with its last write.
                self.sessions.setdefault(name, Session(Seq=0, Result=Result(Status=OK)))
                return Result(Status=OK)
            case {"Op": "txn", "Txn": txn}:
                return self.transact(txn)
            case {"Op": "step", "Value": body}:
                return self.step(base64.b64decode(body))
            case _:
                return Result(Status=BAD_REQUEST)

    def get(self, key: str) -> Result:
        item = self.items.get(key)
        if item is None:
            return Result(Status=NOT_FOUND)
        return Result(Status=OK, Value=item["value"], Version=item["version"])

    def write(self, key: str, cmd: Command) -> Result:
        # Compare-and-set: refuse if somebody has written since the client read.
        if "IfVersion" in cmd and cmd["IfVersion"] != self.version_of(key):
            return Result(Status=CONFLICT, Version=self.version_of(key))
        if cmd["Op"] == "delete" and key not in self.items:
            return Result(Status=NOT_FOUND)
        self.version += 1
        if cmd["Op"] == "delete":
            del self.items[key]
        else:
            self.items[key] = Item(key=key, value=cmd.get("Value", ""), version=self.version)
        return Result(Status=OK, Version=self.version)

    def list_items(self, prefix: str, after: str, limit: int) -> Result:
        keys = sorted(key for key in self.items if key.startswith(prefix) and key > after)
        items = [self.items[key] for key in keys if self.serves(shard_of(key))]
        if 0 < limit < len(items):
            return Result(Status=OK, Items=items[:limit], More=True)
        return Result(Status=OK, Items=items)

    def version_of(self, key: str) -> int:
        """Return the key's version, or 0 if it is absent."""
        return self.items[key]["version"] if key in self.items else 0

    def transact(self, txn: Txn) -> Result:
        """Change several keys, or none.

        The whole transaction is one entry in the log, so no crash, election or reader
        can come between its parts.
        """
        # Optimistic concurrency: the client read without locks. Is what it read still true?
        for key, version in txn["If"].items():
            if self.version_of(key) != version:
                return Result(Status=CONFLICT)
        # One version for all, so the order of the keys does not matter.
        self.version += 1
        for key, text in txn["Put"].items():
            value = base64.b64encode(text.encode()).decode()
            self.items[key] = Item(key=key, value=value, version=self.version)
        for key in txn["Delete"]:
            self.items.pop(key, None)
        return Result(Status=OK, Version=self.version)

    def serves(self, shard: str) -> bool:
        if shard in self.steps:
            return self.steps[shard]["Do"] == "install"
        return begins_with_every_shard(self.owner)

    def step(self, body: bytes) -> Result:
        """Take a phase and record it. A phase that is refused leaves no trace."""
        try:
            step, parcel = parse_step(body)
        except (ValueError, RecursionError):  # JSON may be nested too deeply
            return Result(Status=BAD_REQUEST)

        if step != self.steps.get(step["Shard"]):  # a repetition changes nothing
            if not self.is_due(step):
                return Result(Status=NOT_DUE)
            if step["Do"] == "install" and not self.unpack(step, parcel):
                return Result(Status=BAD_REQUEST)
            if step["Do"] == "freeze" and len(self.pack(step)) > MAX_PARCEL:
                return Result(Status=BAD_REQUEST)
            if step["Do"] == "drop":
                self.drop(step["Shard"])
            self.steps[step["Shard"]] = step

        if step["Do"] == "freeze":  # a repeated one too: the first parcel may be lost
            return Result(Status=OK, Value=self.pack(step))
        return Result(Status=OK)

    def is_due(self, step: Step) -> bool:
        """Report whether a phase may follow the group's last phase for that shard."""
        shard = step["Shard"]
        last = self.steps.get(shard, Step(Do="", Shard=shard, Move=0))
        later = step["Move"] > last["Move"]  # not "next": a group misses the moves between others
        match step["Do"]:
            case "freeze":
                return later and self.serves(shard)
            case "install":
                return later and not self.serves(shard)
            case _:
                return last["Do"] == "freeze" and last["Move"] == step["Move"]

    def pack(self, freeze: Step) -> str:
        """Return the parcel as text, which no later write can change.

        Delete nothing: the answer may be lost, and then this group has the only copy.
        """
        parcel = Parcel(
            Shard=freeze["Shard"],
            Move=freeze["Move"],
            Items=[item for key, item in self.items.items() if shard_of(key) == freeze["Shard"]],
            Version=self.version,
            Sessions=self.sessions,  # all of them: a session does not say which key it wrote
        )
        # In ASCII, always: the length decides a freeze, and a replay must decide the same.
        return json.dumps(parcel, separators=(",", ":")) + "\n"

    def unpack(self, install: Step, value: object) -> bool:
        """Take a parcel in. Report False, and change nothing, unless it is this install's."""
        parcel = read_parcel(value, install)
        if parcel is None:
            return False
        self.drop(parcel["Shard"])  # an old frozen copy may hold keys that have been deleted since
        for item in parcel["Items"]:
            self.items[item["key"]] = item
        self.version = max(self.version, parcel["Version"])  # a Lamport clock: no version repeats
        for name, session in parcel["Sessions"].items():
            if name not in self.sessions or session["Seq"] > self.sessions[name]["Seq"]:
                self.sessions[name] = session
        return True

    def drop(self, shard: str) -> None:
        self.items = {key: item for key, item in self.items.items() if shard_of(key) != shard}
