"""Puts the parts of a node together and starts it."""

from server import BAD_REQUEST, Command, Result, serve


def refuse(cmd: Command) -> Result:
    return Result(Status=BAD_REQUEST)


def start() -> None:
    serve(refuse)
