"""Puts the parts of a node together and starts it."""

import os

from node import Node
from server import env, serve


def start() -> None:
    os.chdir(env("DIR"))
    n = Node()
    serve(n.execute)
