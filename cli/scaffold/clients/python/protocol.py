"""The exchange with pitchpole, which you need not change: requests come from standard input, and
responses go to standard output. Write logs to standard error."""
import json
import os
import queue
import sys
import threading
import traceback

responses, lock = sys.stdout, threading.Lock()


class Definite(Exception):
    """The request has had no effect, and never will. Any other exception means that it may have."""


class Unexpected(Exception):
    """An answer that suggests a mistake in this program, such as HTTP 404."""


class Request:
    """One operation or hook."""

    def __init__(self, message, client):
        self.action, self.key, self.input = message["action"], message["key"], message["input"]
        # Some contracts want its "text" stored in place of the input.
        self.message = message
        # The node to ask, and the "name:port" of every node.
        self.node, self.addresses = message["node"], client.addresses
        # In seconds. A watch has None, and returns when `closed` is set.
        self.timeout = message["timeoutMs"] and message["timeoutMs"] / 1000
        self.closed = client.closed

    def emit(self, events):
        """Hands over the events that a watch has received."""
        self.respond(type="events", output=events)

    def respond(self, **fields):
        line = json.dumps({"id": self.message["id"], **fields})
        with lock:
            print(line, file=responses, flush=True)


class Client:
    """It has one connection to one node, and performs one request at a time."""

    def __init__(self, addresses, connect):
        self.addresses, self.connect, self.connection = addresses, connect, None
        self.messages, self.closed = queue.SimpleQueue(), threading.Event()
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        for message in iter(self.messages.get, None):
            request = Request(message, self)
            request.respond(**self.call(request))
        if self.connection:
            self.connection.close()

    def call(self, request):
        try:
            self.connection = self.connection or self.connect(self.addresses[request.node], request.timeout)
            return {"type": "ok", "output": self.connection.perform(request)}
        except Definite as error:
            return {"type": "fail", "error": str(error)}
        except Unexpected as error:
            return {"type": "info", "error": str(error), "kind": "bad-request"}
        except (AttributeError, LookupError, NameError, TypeError):
            raise
        except Exception as error:
            if self.connection is None:
                return {"type": "fail", "error": repr(error), "kind": "unreachable"}
            return {"type": "info", "error": repr(error)}


def crash(failure):
    """A mistake in one client must end the program, and not look like a node that does not answer."""
    traceback.print_exception(failure.exc_type, failure.exc_value, failure.exc_traceback)
    os._exit(1)


def run(connect):
    sys.stdout = sys.stderr
    threading.excepthook = crash
    clients = {}
    for line in sys.stdin:
        message = json.loads(line)
        if message["type"] == "open":
            clients[message["client"]] = Client(message["addresses"], connect)
        elif message["type"] == "invoke":
            clients[message["client"]].messages.put(message)
        elif message["type"] == "close":
            client = clients.pop(message["client"])
            client.closed.set()
            client.messages.put(None)
