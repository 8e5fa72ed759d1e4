"""
A Python node for each Maelstrom workload, each with an optional bug. It has no dependencies.

    pitchpole run -w process --workload g-set --nemesis partition --bin "python3 examples/process/node.py g-set"
    pitchpole run -w process --workload g-set --nemesis partition --bin "python3 examples/process/node.py g-set flawed"

Messages are JSON lines on standard input and output, as described in Maelstrom's doc/protocol.md. Standard error is the
node's log. The working directory is private to the node and survives SIGKILL, so durable state goes there.
"""
import asyncio
import json
import os
import random
import sys
import time


class Node:
    """The messaging that all workloads share, with a handler for each message type."""

    def __init__(self):
        self.id = None
        self.ids = []
        self.handlers = {"init": self.init}
        self.waiting = {}
        self.last_id = 0
        self.timers = []

    async def init(self, message):
        self.id = message["body"]["node_id"]
        self.ids = message["body"]["node_ids"]
        self.reply(message, {"type": "init_ok"})
        for seconds, action in self.timers:
            asyncio.create_task(self.repeat(seconds, action))

    def others(self):
        return [node for node in self.ids if node != self.id]

    def send(self, dest, body):
        sys.stdout.write(json.dumps({"src": self.id, "dest": dest, "body": body}) + "\n")
        sys.stdout.flush()

    def reply(self, message, body):
        self.send(message["src"], {**body, "in_reply_to": message["body"]["msg_id"]})

    async def ask(self, dest, body):
        """Sends a request and returns the response body, which may be an error."""
        self.last_id += 1
        answer = asyncio.get_running_loop().create_future()
        self.waiting[self.last_id] = answer
        self.send(dest, {**body, "msg_id": self.last_id})
        return await answer

    def every(self, seconds, action):
        self.timers.append((seconds, action))

    async def repeat(self, seconds, action):
        while True:
            await asyncio.sleep(seconds)
            action()

    async def handle(self, message):
        body = message["body"]
        if "in_reply_to" in body:
            answer = self.waiting.pop(body["in_reply_to"], None)
            if answer is not None and not answer.done():
                answer.set_result(body)
            return
        handler = self.handlers.get(body["type"])
        if handler is not None:
            await handler(message)
        elif "msg_id" in body:
            self.reply(message, {"type": "error", "code": 10, "text": "no handler for " + body["type"]})

    async def run(self):
        loop = asyncio.get_running_loop()
        reader = asyncio.StreamReader(limit=16_000_000)
        await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
        while line := await reader.readline():
            asyncio.create_task(self.handle(json.loads(line)))


def save(file, value):
    """Writes atomically, so a node that is killed during the write keeps the previous value."""
    with open(file + ".part", "w") as part:
        json.dump(value, part)
    os.replace(file + ".part", file)


def load(file, fallback):
    if not os.path.exists(file):
        return fallback
    with open(file) as whole:
        return json.load(whole)


# --- echo -------------------------------------------------------------------------------------------------------------


def echo(node, flawed):
    before = []

    async def on_echo(message):
        text = message["body"]["echo"]
        before.append(text)
        # The flaw: every fifth response repeats the previous one.
        old = flawed and len(before) % 5 == 0
        node.reply(message, {"type": "echo_ok", "echo": before[-2] if old else text})

    node.handlers["echo"] = on_echo


# --- unique-ids -------------------------------------------------------------------------------------------------------


def unique_ids(node, flawed):
    life = f"{time.time_ns():x}-{random.getrandbits(32):x}"
    count = 0

    async def on_generate(message):
        nonlocal count
        count += 1
        # The flaw: the ID is a per-node counter without the node's name.
        node.reply(message, {"type": "generate_ok", "id": count if flawed else f"{node.id}-{life}-{count}"})

    node.handlers["generate"] = on_generate


# --- broadcast --------------------------------------------------------------------------------------------------------


def broadcast(node, flawed):
    values = load("values", [])
    known = {json.dumps(value) for value in values}
    neighbors = []
    # The values that each neighbor has not acknowledged yet.
    unacked = {}

    def learn(new, source):
        fresh = [value for value in new if json.dumps(value) not in known]
        if not fresh:
            return
        values.extend(fresh)
        known.update(json.dumps(value) for value in fresh)
        save("values", values)
        for neighbor in neighbors:
            if neighbor != source:
                unacked[neighbor].extend(fresh)
                node.send(neighbor, {"type": "gossip", "values": fresh})

    async def on_topology(message):
        neighbors[:] = message["body"]["topology"].get(node.id, [])
        # Acknowledgements are not persisted, so everything is resent after a restart.
        unacked.update({neighbor: list(values) for neighbor in neighbors})
        node.reply(message, {"type": "topology_ok"})

    async def on_broadcast(message):
        learn([message["body"]["message"]], None)
        node.reply(message, {"type": "broadcast_ok"})

    async def on_gossip(message):
        received = message["body"]["values"]
        learn(received, message["src"])
        node.send(message["src"], {"type": "ack", "values": received})

    async def on_ack(message):
        acked = {json.dumps(value) for value in message["body"]["values"]}
        left = [value for value in unacked.get(message["src"], []) if json.dumps(value) not in acked]
        unacked[message["src"]] = left

    async def on_read(message):
        node.reply(message, {"type": "read_ok", "messages": values})

    def retransmit():
        for neighbor, left in unacked.items():
            if left:
                node.send(neighbor, {"type": "gossip", "values": left})

    # The flaw: lost gossip is never retransmitted.
    if not flawed:
        node.every(0.2, retransmit)
    node.handlers.update(topology=on_topology, broadcast=on_broadcast, gossip=on_gossip, ack=on_ack, read=on_read)


# --- g-set ------------------------------------------------------------------------------------------------------------


def g_set(node, flawed):
    elements = {json.dumps(element) for element in load("elements", [])}

    def change(new):
        if new != elements:
            elements.clear()
            elements.update(new)
            save("elements", listed())

    def listed():
        return [json.loads(element) for element in sorted(elements)]

    async def on_add(message):
        change(elements | {json.dumps(message["body"]["element"])})
        node.reply(message, {"type": "add_ok"})

    async def on_merge(message):
        theirs = {json.dumps(element) for element in message["body"]["elements"]}
        # The flaw: the received set replaces the local one instead of being merged.
        change(theirs if flawed else elements | theirs)

    async def on_read(message):
        node.reply(message, {"type": "read_ok", "value": listed()})

    def gossip():
        for other in node.others():
            node.send(other, {"type": "merge", "elements": listed()})

    node.every(0.2, gossip)
    node.handlers.update(add=on_add, merge=on_merge, read=on_read)


# --- g-counter and pn-counter -----------------------------------------------------------------------------------------


def counter(node, flawed):
    # A PN-counter: the known [increments, decrements] of each node. Both only grow.
    state = load("state", {})

    def total():
        return sum(plus - minus for plus, minus in state.values())

    async def on_add(message):
        delta = message["body"]["delta"]
        plus, minus = state.get(node.id, [0, 0])
        state[node.id] = [plus + max(delta, 0), minus + max(-delta, 0)]
        save("state", state)
        node.reply(message, {"type": "add_ok"})

    async def on_merge(message):
        if flawed:
            # The flaw: it merges by keeping the larger total.
            theirs = message["body"]["total"]
            if theirs > total():
                state.clear()
                state[node.id] = [max(theirs, 0), max(-theirs, 0)]
        else:
            for other, (plus, minus) in message["body"]["state"].items():
                before = state.get(other, [0, 0])
                state[other] = [max(before[0], plus), max(before[1], minus)]
        save("state", state)

    async def on_read(message):
        node.reply(message, {"type": "read_ok", "value": total()})

    def gossip():
        for other in node.others():
            node.send(other, {"type": "merge", "state": state, "total": total()})

    node.every(0.2, gossip)
    node.handlers.update(add=on_add, merge=on_merge, read=on_read)


# --- lin-kv -----------------------------------------------------------------------------------------------------------


def lin_kv(node, flawed):
    """Forwards every request to the linearizable `lin-kv` service."""
    cache = {}

    async def forward(message):
        body = message["body"]
        key = json.dumps(body["key"])
        # The flaw: reads come from a cache that other nodes never invalidate.
        if flawed and body["type"] == "read" and key in cache:
            return node.reply(message, {"type": "read_ok", "value": cache[key]})
        request = {name: value for name, value in body.items() if name != "msg_id"}
        answer = await node.ask("lin-kv", request)
        if answer["type"] != "error":
            cache[key] = answer.get("value", body.get("value", body.get("to")))
        node.reply(message, {name: value for name, value in answer.items() if name != "in_reply_to"})

    node.handlers.update(read=forward, write=forward, cas=forward)


async def stored(node, key, fallback):
    answer = await node.ask("lin-kv", {"type": "read", "key": key})
    return answer["value"] if answer["type"] == "read_ok" else fallback


async def swapped(node, key, before, after, flawed=False):
    """Compare-and-set; returns whether it succeeded. The flaw: it writes without comparing."""
    if flawed:
        await node.ask("lin-kv", {"type": "write", "key": key, "value": after})
        return True
    request = {"type": "cas", "key": key, "from": before, "to": after, "create_if_not_exists": True}
    return (await node.ask("lin-kv", request))["type"] == "cas_ok"


# --- txn-list-append and txn-rw-register ------------------------------------------------------------------------------


def transactions(node, flawed):
    """The whole database is one value in `lin-kv`. A transaction reads it, changes a copy, and swaps it in."""

    async def on_txn(message):
        for _ in range(20):
            before = await stored(node, "all", {})
            after = dict(before)
            done = []
            for verb, key, value in message["body"]["txn"]:
                if verb == "append":
                    after[str(key)] = after.get(str(key), []) + [value]
                elif verb == "w":
                    after[str(key)] = value
                done.append([verb, key, after.get(str(key)) if verb == "r" else value])
            # A read-only transaction needs no swap: its single read was atomic.
            if after == before or await swapped(node, "all", before, after, flawed):
                return node.reply(message, {"type": "txn_ok", "txn": done})
            await asyncio.sleep(random.random() * 0.01)
        node.reply(message, {"type": "error", "code": 30, "text": "conflict after 20 attempts"})

    node.handlers["txn"] = on_txn


# --- kafka ------------------------------------------------------------------------------------------------------------


def kafka(node, flawed):
    """Each log is one list in `lin-kv`. A message's offset is its index."""
    remembered = {}

    async def on_send(message):
        body = message["body"]
        key = "log " + body["key"]
        for _ in range(50):
            # The flaw: it appends to a cached copy of the log and overwrites the stored one.
            log = remembered[key] if flawed and key in remembered else await stored(node, key, [])
            remembered[key] = log + [body["msg"]]
            if await swapped(node, key, log, remembered[key], flawed):
                return node.reply(message, {"type": "send_ok", "offset": len(log)})
            await asyncio.sleep(random.random() * 0.01)
        node.reply(message, {"type": "error", "code": 30, "text": "conflict after 50 attempts"})

    async def on_poll(message):
        messages = {}
        for key, offset in message["body"]["offsets"].items():
            log = await stored(node, "log " + key, [])
            messages[key] = [[index, log[index]] for index in range(offset, min(len(log), offset + 50))]
        node.reply(message, {"type": "poll_ok", "msgs": messages})

    async def on_commit(message):
        for key, offset in message["body"]["offsets"].items():
            while True:
                before = await stored(node, "committed " + key, -1)
                if before >= offset or await swapped(node, "committed " + key, before, offset):
                    break
        node.reply(message, {"type": "commit_offsets_ok"})

    async def on_list(message):
        offsets = {key: await stored(node, "committed " + key, -1) for key in message["body"]["keys"]}
        known = {key: offset for key, offset in offsets.items() if offset >= 0}
        node.reply(message, {"type": "list_committed_offsets_ok", "offsets": known})

    node.handlers.update(send=on_send, poll=on_poll, commit_offsets=on_commit, list_committed_offsets=on_list)


workloads = {
    "echo": echo,
    "unique-ids": unique_ids,
    "broadcast": broadcast,
    "g-set": g_set,
    "g-counter": counter,
    "pn-counter": counter,
    "lin-kv": lin_kv,
    "txn-list-append": transactions,
    "txn-rw-register": transactions,
    "kafka": kafka,
}

if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1] not in workloads:
        sys.exit("usage: node.py WORKLOAD [flawed], with one of " + ", ".join(workloads))
    this = Node()
    workloads[sys.argv[1]](this, "flawed" in sys.argv[2:])
    asyncio.run(this.run())
