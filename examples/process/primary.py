"""
A service with a fixed primary, for the lin-kv, txn-list-append, counter and kafka workloads, with three optional bugs.

    pitchpole test -w lin-kv --nemesis partition --time-limit 20 --bin "python3 examples/process/primary.py"
    pitchpole test -w lin-kv --nemesis partition --time-limit 20 --bin "python3 examples/process/primary.py applies-twice"
    pitchpole test -w kafka --nemesis partition --time-limit 20 --bin "python3 examples/process/primary.py late-commits"

The first node holds the data, in memory. The others forward requests to it, and retry until it responds. Committed offsets are
the exception: every node accepts commits and passes them on to the others.

`applies-twice` does not recognize a retry, so it applies a request again if the response was lost. `late-commits` lets a commit
that a partition held up replace a newer one. `last-commit-wins` lets any client's commit do so. A numeric argument sets the retry
timeout in seconds (default: 0.5).
"""
import asyncio
import sys

sys.dont_write_bytecode = True
from node import Node

flaws = {"applies-twice", "late-commits", "last-commit-wins"} & set(sys.argv[1:])
numbers = [float(word) for word in sys.argv[1:] if word.replace(".", "", 1).isdigit()]
retry_timeout = numbers[0] if numbers else 0.5

node = Node()
store = {}
# The response to each request that the primary has applied, by client and message ID.
responses = {}
committed = {}


def apply(request):
    kind, key = request["type"], request.get("key")
    if kind == "add":
        store["sum"] = store.get("sum", 0) + request["delta"]
    elif kind == "read" and key is None:
        return {"type": "read_ok", "value": store.get("sum", 0)}
    elif kind == "txn":
        return {"type": "txn_ok", "txn": [apply_step(*step) for step in request["txn"]]}
    elif kind == "send":
        store.setdefault(key, []).append(request["msg"])
        return {"type": "send_ok", "offset": len(store[key]) - 1}
    elif kind == "poll":
        logs = {log: list(enumerate(store.get(log, [])))[offset:] for log, offset in request["offsets"].items()}
        return {"type": "poll_ok", "msgs": logs}
    elif kind == "write":
        store[key] = request["value"]
    elif key not in store:
        return {"type": "error", "code": 20, "text": "there is no such key"}
    elif kind == "read":
        return {"type": "read_ok", "value": store[key]}
    elif store[key] != request["from"]:
        return {"type": "error", "code": 22, "text": f"it is {store[key]}"}
    else:
        store[key] = request["to"]
    return {"type": kind + "_ok"}


def apply_step(verb, key, value):
    if verb == "append":
        store[key] = store.get(key, []) + [value]
    return [verb, key, store.get(key) if verb == "r" else value]


async def ask_until_answered(dest, body):
    while True:
        try:
            return await asyncio.wait_for(node.ask(dest, body), retry_timeout)
        except asyncio.TimeoutError:
            pass


async def on_request(message):
    primary, request = node.ids[0], message["body"]
    if node.id == primary:
        return node.reply(message, apply(request))
    forward = {"type": "forward", "client": message["src"], "request": request}
    node.reply(message, (await ask_until_answered(primary, forward))["response"])


async def on_forward(message):
    request = message["body"]["request"]
    identity = (message["body"]["client"], request["msg_id"])
    if identity not in responses or "applies-twice" in flaws:
        responses[identity] = apply(request)
    node.reply(message, {"type": "forward_ok", "response": responses[identity]})


def advance(offsets):
    for key, offset in offsets.items():
        committed[key] = max(offset, committed.get(key, offset))


async def on_commit(message):
    offsets = message["body"]["offsets"]
    if "last-commit-wins" in flaws:
        committed.update(offsets)
    else:
        advance(offsets)
    node.reply(message, {"type": "commit_offsets_ok"})
    news = {"type": "committed", "offsets": {key: committed[key] for key in offsets}}
    await asyncio.gather(*(ask_until_answered(other, news) for other in node.others()))


async def on_committed(message):
    if "late-commits" in flaws:
        committed.update(message["body"]["offsets"])
    else:
        advance(message["body"]["offsets"])
    node.reply(message, {"type": "committed_ok"})


async def on_list(message):
    offsets = {key: committed[key] for key in message["body"]["keys"] if key in committed}
    node.reply(message, {"type": "list_committed_offsets_ok", "offsets": offsets})


node.handlers.update({kind: on_request for kind in ("read", "write", "cas", "add", "txn", "send", "poll")})
node.handlers.update(forward=on_forward, commit_offsets=on_commit, committed=on_committed, list_committed_offsets=on_list)
asyncio.run(node.run())
