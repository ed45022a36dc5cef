"""Puts the parts of a node together and starts it."""

from node import Node
from server import serve


def start() -> None:
    n = Node()
    serve(n.execute)
