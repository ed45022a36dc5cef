"""A key-value store on Raft: stage 08 with changes of members, in Python with threads.

To run it by hand: PORT=7070 DIR=. python3 main.py
This file checks the version, in a syntax that even Python 2 can read. The store begins in start.py.
"""

import platform
import signal
import sys

if sys.version_info < (3, 11):  # noqa: UP036
    sys.exit("This store needs Python 3.11 or later, not " + platform.python_version() + ".")

if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C ends the store, without a traceback

    from start import start  # only now: an old Python would fail with a syntax error

    start()
