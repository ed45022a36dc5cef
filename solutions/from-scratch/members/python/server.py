"""Turns HTTP and JSON into Python calls, and back.

In Go this is the given http.go. A file called http.py would hide the standard library's http.
"""

import base64
import json
import os
import re
import select
import signal
import string
import sys
import threading
import traceback
import uuid
from collections import defaultdict
from collections.abc import Callable, Generator
from contextlib import contextmanager, suppress
from email.errors import MissingHeaderBodySeparatorDefect
from email.message import Message
from functools import lru_cache
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any, NamedTuple, Required, TypedDict, TypeVar, TypeVarTuple, cast
from urllib.parse import parse_qsl, quote, unquote_to_bytes

M = TypeVar("M")  # a message between nodes: a dataclass with a default for every field
Args = TypeVarTuple("Args")


class Txn(TypedDict):
    """A change to several keys."""

    If: dict[str, int]  # the versions that keys must have; 0 means absent
    Put: dict[str, str]  # the values are plain text
    Delete: list[str]


class Command(TypedDict, total=False):
    """What a client asks for."""

    Op: Required[str]  # get, put, delete, list, open or txn
    Key: str  # for list: a prefix
    Value: str  # in base64, from the request to the response: JSON has no bytes
    IfVersion: int  # write only if the key is at this version; 0 means absent
    After: str  # for list: the last key that the client has seen
    Limit: int  # for list; 0 means no limit
    Session: str  # the client's name
    Seq: int  # the number of this write in its session, from 1
    Txn: Txn


class Item(TypedDict):
    """A key, its value in base64, and the version of the write that put it there."""

    key: str
    value: str
    version: int


class Result(TypedDict, total=False):
    """What the client is told. A session may keep it, so it must not be changed."""

    Status: Required[int]  # one of the constants below
    Version: int
    Value: str  # for get
    Items: list[Item]  # for list
    More: bool  # for list: whether Limit left items out


OK = 200
BAD_REQUEST = 400
NOT_FOUND = 404
SUPERSEDED = 409  # a later write of this session has already arrived
NO_SESSION = 410
CONFLICT = 412  # the condition does not hold
UNKNOWN = 500  # it may have happened, or may yet happen
NOT_LEADER = 503  # it did not happen: ask another node

MAX_BODY = 1 << 20  # of a client's request, in bytes
ROUTES = {
    "get": "GET /kv/(.+)",
    "put": "PUT /kv/(.+)",
    "delete": "DELETE /kv/(.+)",
    "list": "GET /kv()",
    "open": "POST /sessions()",
    "txn": "POST /txn()",
}


class Response(NamedTuple):
    status: int
    body: bytes = b""
    version: int = 0


def serve(execute: Callable[[Command], Result]) -> None:
    """Call execute for each request. Each connection has a thread of its own."""
    signal.signal(signal.SIGQUIT, print_stacks)
    with Server(int(env("PORT")), execute) as server:
        server.serve_forever()


def print_stacks(_signal: int, interrupted: Any) -> None:
    """Show where each thread is. The judge asks for that if the store hangs."""
    frames = sys._current_frames()  # pyright: ignore[reportPrivateUsage]
    for frame in (frames | {threading.get_ident(): interrupted}).values():
        calls = reversed(traceback.format_stack(frame))
        print("Thread (most recent call first):\n" + "".join(calls), file=sys.stderr)


class Server(ThreadingTCPServer):  # HTTPServer looks up its own name, which can stall a Mac
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128  # with the usual 5, a burst of connections waits for a second

    def __init__(self, port: int, execute: Callable[[Command], Result]) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.execute = execute

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exception(), ConnectionError):  # a client may hang up at any time
            super().handle_error(request, client_address)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # connections stay open
    disable_nagle_algorithm = True  # otherwise each value takes 40 ms

    def parse_request(self) -> bool:
        # http.server splits the line as Latin-1, in which the second byte of "à" is a space.
        self.raw_requestline = quote(self.raw_requestline, safe=string.printable).encode()
        return super().parse_request()

    def answer(self) -> None:
        try:
            response = self.route()
        except (ValueError, RecursionError) as error:  # JSON may be nested too deeply
            self.close_connection = True  # the body may not have been read
            response = Response(BAD_REQUEST, f"{error}\n".encode(errors="replace"))
        self.send_response(response.status)
        # Otherwise a browser adds a condition to its next GET.
        self.send_header("Cache-Control", "no-store")
        if response.version > 0:
            self.send_header("ETag", f'"{response.version}"')
        if response.status != 204:
            self.send_header("Content-Length", str(len(response.body)))
        if self.close_connection:
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(response.body)

    do_GET = do_PUT = do_DELETE = do_POST = answer

    def route(self) -> Response:
        path, _, query = self.path.partition("?")
        request = f"{self.command} {path}"
        if request in handlers:
            return Response(OK, handlers[request](self.read_body(sys.maxsize)))
        body = self.read_body(MAX_BODY)
        for op, route in ROUTES.items():
            if match := re.fullmatch(route, request):
                cmd = parse(op, unescape(match[1]), query, self.headers, body)
                with must():
                    return respond(cmd, cast(Server, self.server).execute(cmd))
        return Response(NOT_FOUND)

    def read_body(self, limit: int) -> bytes:
        length = int(self.headers.get("Content-Length", 0))
        if "Transfer-Encoding" in self.headers or not 0 <= length <= limit:
            raise ValueError(f"want a Content-Length of at most {limit}")
        body = self.rfile.read(length)
        if len(body) < length:  # the client has gone, and half a value must not be written
            raise ValueError("the body is shorter than its Content-Length")
        return body

    def log_message(self, format: str, *args: Any) -> None:
        pass  # a line per request would bury the errors


def parse(op: str, key: str, query: str, headers: Message, body: bytes) -> Command:
    """Turn a request into a command. Raise ValueError rather than ignore or mangle a part of it.

    A client whose condition was ignored would overwrite a key and believe that it had been careful.
    """
    cmd = Command(Op=op, Key=key)
    parse_query(cmd, query)
    parse_headers(cmd, headers)
    if op == "put":
        cmd["Value"] = base64.b64encode(body).decode()
    elif op == "txn":
        cmd["Txn"] = parse_txn(body)
    elif op == "open":
        cmd["Session"] = uuid.uuid4().hex
    elif body:
        raise ValueError("want no body in a GET or DELETE")
    return cmd


def parse_query(cmd: Command, query: str) -> None:
    """Read the parameters of a list."""
    unescape(query)  # raises an error for text that parse_qsl would mangle
    pairs = parse_qsl(query, keep_blank_values=True)
    if cmd["Op"] != "list":
        if any(value for _, value in pairs):  # curl's /kv/seats?[1-100] only counts requests
            raise ValueError(f"only a list takes parameters, not {query}")
        return
    fields = dict(pairs)
    if len(fields) < len(pairs) or fields.keys() - {"prefix", "after", "limit"}:
        raise ValueError(f"want prefix, after and limit, each at most once, not {query}")
    limit = fields.get("limit", "0")
    if not limit.isdecimal():
        raise ValueError(f"want limit=NUMBER, not {limit}")
    cmd["Key"] = fields.get("prefix", "")
    cmd["After"] = fields.get("after", "")
    cmd["Limit"] = int(limit)


def parse_headers(cmd: Command, headers: Message) -> None:
    """Read the condition and the session of a write."""
    if any(isinstance(defect, MissingHeaderBodySeparatorDefect) for defect in headers.defects):
        raise ValueError("want each header as NAME: VALUE")  # http.server has dropped the rest
    one_key = cmd["Op"] in ("put", "delete")
    for name, value in headers.items():
        name, value = name.title(), value.strip()
        if name == "Content-Range":
            raise ValueError("want a whole value, without Content-Range")
        if name == "Idempotency-Key":
            session, _, seq = value.rpartition("/")
            if number(seq) < 1 or "Seq" in cmd or not (one_key or cmd["Op"] == "txn"):
                example = "Idempotency-Key: SESSION/NUMBER"
                raise ValueError(f"want {example}, and only on a write, not {value}")
            utf8(session.encode("latin-1"))  # http.server reads a header as Latin-1
            cmd["Session"], cmd["Seq"] = session, number(seq)
        if name == "If" or name.startswith("If-"):
            if cmd["Op"] == "txn":
                example = '"if": {"KEY": VERSION}'
                raise ValueError(f"want a transaction's conditions in its body, as {example}")
            if not one_key or "IfVersion" in cmd:
                raise ValueError("want at most one condition, and only on a PUT or DELETE")
            cmd["IfVersion"] = parse_condition(name, value)


def parse_condition(name: str, value: str) -> int:
    """Return the version that a header demands; 0 means absent."""
    if name == "If-None-Match" and value == "*":
        return 0
    if name == "If-Match" and (match := re.fullmatch('"?([1-9][0-9]*)"?', value)):
        return int(match[1])
    raise ValueError(f'want If-Match: "VERSION" or If-None-Match: *, not {name}: {value}')


def parse_txn(body: bytes) -> Txn:
    """Check every part now. Once it is in the log, a bad command would end every node."""
    parts = parse_object(utf8(body), unique)
    if None in parts.values():
        raise ValueError("null is the wrong type for if, put and delete")
    txn = Txn(
        If=take(parts, "if", {}),
        Put=take(parts, "put", {}),
        Delete=take(parts, "delete", []),
    )
    if parts:  # a misspelt "if" must not drop the condition
        raise ValueError(f"want if, put and delete, not {', '.join(parts)}")
    if any(type(version) is not int for version in txn["If"].values()):
        raise ValueError("a version must be a whole number")
    keys = [*txn["If"], *txn["Put"], *txn["Delete"]]
    for text in [*keys, *txn["Put"].values()]:
        if type(text) is not str:
            raise ValueError("keys and values must be text")
        utf8(text.encode(errors="surrogatepass"))  # "\ud800" is JSON, but half a character
    if "" in keys:
        raise ValueError("a key must not be empty")
    return txn


def unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Make a dict of a JSON object. Python's own way would let a second "if" replace the first."""
    fields = dict(pairs)
    if len(fields) < len(pairs):
        raise ValueError("a name must not appear twice in a JSON object")
    return fields


def unescape(text: str) -> str:
    """Undo the percent-encoding of a key or a query."""
    if re.search("%(?![0-9a-fA-F]{2})", text):
        raise ValueError("want percent-encoded UTF-8; write % as %25")
    return utf8(unquote_to_bytes(text))


def utf8(data: bytes) -> str:
    try:
        return data.decode()
    except UnicodeDecodeError:
        raise ValueError("keys, sessions and JSON must be UTF-8") from None


def respond(cmd: Command, result: Result) -> Response:
    version = result.get("Version", 0)
    if result["Status"] != OK:
        return Response(result["Status"], version=version)
    match cmd["Op"]:
        case "get":
            return Response(OK, base64.b64decode(result.get("Value", "")), version)
        case "list":
            page = {"items": result.get("Items", []), "more": result.get("More", False)}
            return Response(OK, to_json(page))
        case "open":
            return Response(201, to_json({"session": cmd.get("Session")}))
        case "txn":
            return Response(OK, to_json({"version": version}), version)
        case _:
            return Response(204, version=version)


def cluster() -> tuple[int, list[str]]:
    """Return this node's number and the addresses of the others. A node on its own is number 1.

    They come from ID=1 and PEERS=2=127.0.0.1:7072,3=127.0.0.1:7073.
    """
    peers = os.environ.get("PEERS")
    if not peers:
        return 1, []
    my_id = number(env("ID"))
    if my_id < 1:
        sys.exit(f"want ID=1, 2 or 3, not {env('ID')}")
    addrs: list[str] = []
    for peer in peers.split(","):
        name, _, addr = peer.partition("=")
        if not addr or name == env("ID"):
            example = "PEERS=2=127.0.0.1:7072,3=127.0.0.1:7073"
            sys.exit(f"want {example} (the other nodes only), not {peers}")
        addrs.append(addr)
    return my_id, addrs


handlers: dict[str, Callable[[bytes], bytes]] = {}  # by method and path


def handle(name: str, kind: type[M], f: Callable[[M], object]) -> None:
    """Let other nodes call f by name, with a message of this kind."""

    def handler(body: bytes) -> bytes:
        args = decode(kind, body)
        with must():
            return to_json(vars(f(args)))

    handlers[f"POST /rpc/{name}"] = handler


def handle_raw(name: str, f: Callable[[bytes], Result]) -> None:
    """Like handle, but give f the body unread, so that even a 400 is a Status in the answer."""

    def handler(body: bytes) -> bytes:
        with must():
            return to_json(f(body))

    handlers[f"POST /rpc/{name}"] = handler


idle: defaultdict[str, list[HTTPConnection]] = defaultdict(list)  # by address


def rpc(addr: str, name: str, args: object, kind: type[M]) -> M | None:
    """Call a function on another node. Return None if that node is silent for a second.

    If it can't take the message, or its reply can't be read, print why and return None too.
    """
    try:
        with connection_to(addr) as connection:
            connection.request("POST", f"/rpc/{name}", to_json(vars(args)))
            response = connection.getresponse()
            body = response.read()
        if response.status != OK:
            reason = body.decode(errors="replace").strip() or response.reason
            raise ValueError(f"it answered {response.status}: {reason:.200}")
        return decode(kind, body)
    except (OSError, HTTPException):  # a node that is down is nothing unusual
        return None
    except ValueError as error:
        warn_once(f"{name} to {addr} failed: {error}")
        return None


@lru_cache
def warn_once(text: str) -> None:
    """Print a complaint, unless it is a recent one: a leader repeats a message many times."""
    print(text, file=sys.stderr)


@contextmanager
def connection_to(addr: str) -> Generator[HTTPConnection, None, None]:
    """Lend a connection, and keep it for the next call: connecting costs more than a message."""
    try:
        connection = idle[addr].pop()
    except IndexError:
        connection = HTTPConnection(addr, timeout=1)
    try:
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            connection.close()  # the other node has hung up; the request connects again
        yield connection
    except Exception:
        connection.close()  # otherwise a late reply would answer the next message
        with suppress(IndexError):
            while True:  # the others may lead to the same dead process
                idle[addr].pop().close()
        raise
    idle[addr].append(connection)


def decode(kind: type[M], data: bytes) -> M:
    """Read a message. As in Go, a field that is missing or null keeps its default."""
    fields = parse_object(utf8(data))
    defaults = vars(kind())
    for name in fields.keys() - defaults.keys():
        for ours in defaults:
            if ours.replace("_", "").lower() == name.lower():
                warn_once(f"{name} is ignored, because {kind.__name__} spells it {ours}")
    return kind(**{name: take(fields, name, default) for name, default in defaults.items()})


def parse_object(text: str, make_dict: Callable[[Any], Any] | None = None) -> dict[str, Any]:
    try:
        value: Any = json.loads(text, object_pairs_hook=make_dict)
    except json.JSONDecodeError as error:
        raise ValueError(f"want one JSON object, and nothing after it: {error}") from None
    if not isinstance(value, dict):
        raise ValueError("want a JSON object")
    return cast(dict[str, Any], value)


def take(fields: dict[str, Any], name: str, default: object) -> Any:
    """Remove a field and return it. It must have its default's type, unless that is None."""
    value = fields.pop(name, None)
    if value is None:
        return default
    if default is not None and type(value) is not type(default):
        raise ValueError(f"{name} has the wrong type: want {type(default).__name__}")
    return value


def to_json(*values: object) -> bytes:
    """Return one line of JSON for each value."""
    lines = (json.dumps(v, separators=(",", ":"), ensure_ascii=False) + "\n" for v in values)
    return "".join(lines).encode(errors="backslashreplace")  # a lone surrogate, as JSON spells it


def number(text: str) -> int:
    """Return the number that text spells in digits, or 0."""
    return int(text) if text.isdecimal() else 0


def env(name: str) -> str:
    """Return an environment variable that the program cannot do without."""
    value = os.environ.get(name)
    if not value:
        example = "ID=1 PORT=7070 DIR=. python3 main.py"
        sys.exit(f"{name} is not set. Start the store like this: {example}")
    return value


@contextmanager
def must() -> Generator[None, None, None]:
    """End the program if there is an error. Raising it would end only one thread."""
    try:
        yield
    except Exception:
        try:
            traceback.print_exc()
        finally:  # even if the disk is too full for the traceback
            os._exit(1)


def go(f: Callable[[*Args], None], *args: *Args) -> None:
    """Run f in a new thread. An error in it ends the program."""
    threading.Thread(target=must()(f), args=args, daemon=True).start()
