"""The state machine: a map with versions."""

from dataclasses import dataclass, field

from server import BAD_REQUEST, CONFLICT, NOT_FOUND, OK, Command, Item, Result


@dataclass
class Store:
    """A state machine: the same commands in the same order always give the same store."""

    items: dict[str, Item] = field(default_factory=dict[str, Item])
    version: int = 0  # counts the writes, so that no two of them share a version

    def apply(self, cmd: Command) -> Result:
        """Carry out one command."""
        match cmd:
            case {"Op": "get", "Key": key}:
                return self.get(key)
            case {"Op": "put" | "delete", "Key": key}:
                return self.write(key, cmd)
            case {"Op": "list", "Key": prefix, "After": after, "Limit": limit}:
                return self.list_items(prefix, after, limit)
            case {"Op": "open"}:
                # With a session, a client can retry safely.
                return Result(Status=OK)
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
        items = [self.items[key] for key in keys]
        if 0 < limit < len(items):
            return Result(Status=OK, Items=items[:limit], More=True)
        return Result(Status=OK, Items=items)

    def version_of(self, key: str) -> int:
        """Return the key's version, or 0 if it is absent."""
        return self.items[key]["version"] if key in self.items else 0
