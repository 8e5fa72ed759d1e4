"""Logging and a small JSON server, shared by the services."""

import json
import sys
from datetime import datetime, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def log(message, **fields):
    line = json.dumps({"time": datetime.now(timezone.utc).isoformat(), "message": message, **fields})
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


class BadRequest(Exception):
    pass


def serve(routes):
    """Serves routes such as {"POST /payouts": handler}. handler(idempotency_key, body) returns (status, body)."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True
        wbufsize = -1  # send the headers and the body together

        def do_GET(self):
            status, body = self.dispatch()
            content = json.dumps(body).encode()
            self.send_response_only(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_POST = do_GET

        def dispatch(self):
            content = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            key = self.headers.get("Idempotency-Key")
            handler = routes.get(f"{self.command} {self.path}")
            if handler is None:
                return 404, {"error": "not found"}
            try:
                return handler(key, json.loads(content or "{}"))
            except (BadRequest, json.JSONDecodeError) as error:
                return 400, {"error": str(error)}
            except Exception as error:
                # The request may have taken effect, so this must not be a 4xx status.
                log("request failed", path=self.path, key=key, error=repr(error))
                return 503, {"error": str(error)}

    class Server(ThreadingHTTPServer):
        request_queue_size = 128

    server = Server(("", 8000), Handler)
    log("listening")
    server.serve_forever()
