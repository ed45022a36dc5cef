"""Puts the parts of a node together and starts it."""

import sys

from server import serve
from store import Store


def start() -> None:
    # Python seldom switches threads, which hides a race. Make it show, until stage 02 fixes it.
    sys.setswitchinterval(1e-6)
    serve(Store().apply)
