"""Puts the parts of a node together and starts it."""

import os

from node import Node
from server import env, serve
from wal import lock_dir


def start() -> None:
    os.chdir(env("DIR"))
    lock_dir()
    n = Node()
    serve(n.execute)
