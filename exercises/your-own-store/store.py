"""An empty store to start from. To run it by hand: PORT=7070 python3 store.py"""
import os
import signal
import string
import sys
import threading
import traceback
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from urllib.parse import quote


class Store(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"   # connections stay open
    disable_nagle_algorithm = True  # otherwise each value takes 40 ms

    def do_GET(self):  # self.path is /kv/seats
        self.answer(404)

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(501)  # not written yet

    def answer(self, status, value=b"", version=None):
        self.send_response(status)
        if version:
            self.send_header("ETag", f'"{version}"')
        if status != 204:
            self.send_header("Content-Length", str(len(value)))
        self.end_headers()
        self.wfile.write(value)

    def parse_request(self):
        # http.server splits the line as Latin-1, in which the second byte of "à" is a space.
        self.raw_requestline = quote(self.raw_requestline, safe=string.printable).encode()
        return super().parse_request()

    def log_message(self, *args):
        pass  # a line per request would bury the errors


class Server(ThreadingTCPServer):  # HTTPServer looks up its own name, which can stall a Mac
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128  # with the usual 5, a burst of connections waits for a second


def print_stacks(_signal, interrupted):
    """Show where each thread is. The judge asks for that if the store hangs."""
    for frame in (sys._current_frames() | {threading.get_ident(): interrupted}).values():
        calls = reversed(traceback.format_stack(frame))
        print("Thread (most recent call first):\n" + "".join(calls), file=sys.stderr)


signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C ends the store, without a traceback
signal.signal(signal.SIGQUIT, print_stacks)
Server(("127.0.0.1", int(os.environ["PORT"])), Store).serve_forever()
