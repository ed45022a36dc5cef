"""A store that keeps the guarantees of stages 01 and 02."""
import base64
import json
import os
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from urllib.parse import parse_qsl, unquote, urlsplit

lock = threading.Lock()
items = {}  # key: (value, version)
version = 0


def page(query):
    keys = sorted(k for k in items if k.startswith(query.get("prefix", "")) and k > query.get("after", ""))
    limit = int(query.get("limit", len(keys)))
    found = [{"key": k, "value": base64.b64encode(items[k][0]).decode(), "version": items[k][1]} for k in keys[:limit]]
    return json.dumps({"items": found, "more": len(keys) > limit}).encode()


def apply(method, url, headers, body):
    """Returns the status, the version and the body of the answer."""
    global version
    if url.path == "/kv":
        return 200, 0, page(dict(parse_qsl(url.query)))
    key = unquote(url.path[len("/kv/"):])
    value, current = items.get(key, (b"", 0))
    if method == "GET":
        return 200 if current else 404, current, value
    if headers.get("If-Match", f'"{current}"') != f'"{current}"' or "If-None-Match" in headers and current:
        return 412, current, b""
    if method == "DELETE" and not current:
        return 404, 0, b""
    version += 1
    if method == "DELETE":
        del items[key]
    else:
        items[key] = body, version
    return 204, version, b""


class Store(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with lock:
            status, etag, value = apply(self.command, urlsplit(self.path), self.headers, body)
        self.send_response(status)
        if etag:
            self.send_header("ETag", f'"{etag}"')
        if status != 204:
            self.send_header("Content-Length", str(len(value)))
        self.end_headers()
        self.wfile.write(value)

    do_GET = do_PUT = do_DELETE = serve

    def log_message(self, *args):
        pass


class Server(ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 128


Server(("127.0.0.1", int(os.environ["PORT"])), Store).serve_forever()
