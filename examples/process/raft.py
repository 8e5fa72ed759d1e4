"""
Raft (Ongaro and Ousterhout, 2014) for the lin-kv workload, with four optional bugs. It has no dependencies.

    pitchpole run -w process --workload lin-kv --nodes 5 --nemesis partition --bin "python3 examples/process/raft.py"
    pitchpole run -w process --workload lin-kv --nodes 5 --nemesis partition --bin "python3 examples/process/raft.py two-votes"
    pitchpole run -w process --workload lin-kv --nodes 5 --nemesis partition --bin "python3 examples/process/raft.py two-logs"
    pitchpole run -w process --workload lin-kv --nodes 5 --nemesis partition --bin "python3 examples/process/raft.py local-reads"
    pitchpole run -w process --workload lin-kv --nodes 5 --nemesis partition --bin "python3 examples/process/raft.py small-quorum"

`two-votes` votes for every candidate that asks, so a term can have two leaders. `two-logs` appends new entries from the leader
but keeps conflicting ones, so it applies entries that were never committed. `local-reads` lets a leader answer reads from
its own state, although another leader may have replaced it. `small-quorum` takes two of five nodes for a majority.
A numeric argument sets the minimum election timeout in seconds (default: 0.4). The maximum is twice that.

All requests go through the log, including reads. A follower forwards them to the leader, which responds to the client directly.
"""
import json
import os
import random
import select
import sys
import time

flaws = {"two-votes", "two-logs", "local-reads", "small-quorum"} & set(sys.argv[1:])
numbers = [float(word) for word in sys.argv[1:] if word.replace(".", "", 1).isdigit()]
shortest = numbers[0] if numbers else 0.4
heartbeat = shortest / 5


class Raft:
    def __init__(self):
        self.id, self.ids = None, []
        self.term, self.vote = 0, None
        # Entries are [term, request]. Index 0 is a sentinel.
        self.log = [[0, None]]
        self.role, self.leader, self.votes = "follower", None, set()
        self.committed, self.applied, self.store = 0, 0, {}
        self.next, self.match, self.asked = {}, {}, {}
        # The client and request of each entry that this node accepted as leader, by log index.
        self.clients = {}
        self.recover()
        self.journal = open("journal", "a")
        self.reset_election_timer()

    # State that must survive SIGKILL is written to the journal, one change per line.
    def recover(self):
        if os.path.exists("journal"):
            for line in open("journal"):
                if line.endswith("\n"):
                    self.change(*json.loads(line))

    def change(self, what, *values):
        if what == "term":
            self.term, self.vote = values
        else:
            at, entries = values
            self.log[at:] = entries

    def persist(self, *what):
        self.change(*what)
        self.journal.write(json.dumps(what) + "\n")
        self.journal.flush()

    def send(self, dest, body):
        sys.stdout.write(json.dumps({"src": self.id, "dest": dest, "body": body}) + "\n")

    def others(self):
        return [node for node in self.ids if node != self.id]

    def majority(self):
        return len(self.ids) // 2 + (0 if "small-quorum" in flaws else 1)

    def reset_election_timer(self):
        self.deadline = time.monotonic() + shortest * (1 + random.random())

    # Elections.

    def follow(self, term, leader=None):
        if term > self.term:
            self.persist("term", term, None)
        if self.role == "leader":
            # Their outcome is unknown: another leader may still commit them.
            for client, request in self.clients.values():
                self.answer(client, request, {"type": "error", "code": 13, "text": "this leader was deposed"})
            self.clients = {}
        self.role, self.leader = "follower", leader

    def start_election(self):
        self.follow(self.term)
        self.role = "candidate"
        self.persist("term", self.term + 1, self.id)
        self.votes = {self.id}
        self.reset_election_timer()
        last = len(self.log) - 1
        for node in self.others():
            self.send(node, {"type": "vote", "term": self.term, "last": last, "last_term": self.log[last][0]})
        self.check_votes()

    def check_votes(self):
        if self.role != "candidate" or len(self.votes) < self.majority():
            return
        self.role, self.leader = "leader", self.id
        self.next = {node: len(self.log) for node in self.others()}
        self.match = {node: 0 for node in self.others()}
        self.asked = {node: 0 for node in self.others()}
        self.replicate()

    def on_vote(self, source, body):
        if body["term"] > self.term:
            self.follow(body["term"])
        last = len(self.log) - 1
        complete = (body["last_term"], body["last"]) >= (self.log[last][0], last)
        free = self.vote in (None, source) or "two-votes" in flaws
        granted = body["term"] == self.term and complete and free and self.role != "leader"
        if granted:
            self.persist("term", self.term, source)
            self.reset_election_timer()
        self.send(source, {"type": "voted", "term": self.term, "granted": granted})

    def on_voted(self, source, body):
        if body["term"] > self.term:
            self.follow(body["term"])
        elif body["granted"] and body["term"] == self.term:
            self.votes.add(source)
            self.check_votes()

    # The log.

    def replicate(self, only=None):
        now = time.monotonic()
        for node in self.others():
            news = len(self.log) > self.next[node]
            if only in (None, node) and (news or now >= self.asked[node] + heartbeat):
                before = self.next[node] - 1
                entries = self.log[before + 1 : before + 101]
                body = {"type": "append", "term": self.term, "before": before, "before_term": self.log[before][0]}
                self.send(node, {**body, "entries": entries, "committed": self.committed})
                # Assume that it arrives. If it does not, a rejection or the next heartbeat corrects this.
                self.next[node] = before + 1 + len(entries)
                self.asked[node] = now

    def on_append(self, source, body):
        if body["term"] < self.term:
            return self.send(source, {"type": "appended", "term": self.term, "match": -1, "length": 0})
        if body["term"] > self.term or self.role != "follower" or self.leader != source:
            self.follow(body["term"], source)
        self.reset_election_timer()
        before, entries = body["before"], body["entries"]
        if before >= len(self.log) or self.log[before][0] != body["before_term"]:
            length = min(len(self.log), before)
            return self.send(source, {"type": "appended", "term": self.term, "match": -1, "length": length})
        # Replace only conflicting entries: a delayed message must not truncate newer ones.
        for index, entry in enumerate(entries, before + 1):
            if index >= len(self.log) or (self.log[index][0] != entry[0] and "two-logs" not in flaws):
                self.persist("log", index, entries[index - before - 1 :])
                break
        match = before + len(entries)
        self.committed = max(self.committed, min(body["committed"], match))
        self.apply()
        self.send(source, {"type": "appended", "term": self.term, "match": match, "length": 0})

    def on_appended(self, source, body):
        if body["term"] > self.term:
            return self.follow(body["term"])
        if self.role != "leader" or body["term"] < self.term:
            return
        if body["match"] < 0:
            self.next[source] = max(1, min(body["length"], self.next[source]))
            return self.replicate(source)
        self.match[source] = max(self.match[source], min(body["match"], len(self.log) - 1))
        self.next[source] = max(self.next[source], self.match[source] + 1)
        replicated = sorted([len(self.log) - 1, *self.match.values()], reverse=True)[self.majority() - 1]
        if replicated > self.committed and self.log[replicated][0] == self.term:
            self.committed = replicated
            self.apply()

    def apply(self):
        while self.applied < self.committed:
            self.applied += 1
            body = self.result(self.log[self.applied][1])
            if self.applied in self.clients:
                client, request = self.clients.pop(self.applied)
                self.answer(client, request, body)

    def result(self, request):
        key, kind = json.dumps(request["key"]), request["type"]
        if kind == "write":
            self.store[key] = request["value"]
        elif key not in self.store:
            return {"type": "error", "code": 20, "text": "there is no such key"}
        elif kind == "read":
            return {"type": "read_ok", "value": self.store[key]}
        elif self.store[key] != request["from"]:
            return {"type": "error", "code": 22, "text": f"it is {self.store[key]}"}
        else:
            self.store[key] = request["to"]
        return {"type": kind + "_ok"}

    # Clients.

    def answer(self, client, request, body):
        self.send(client, {**body, "in_reply_to": request["msg_id"]})

    def on_request(self, client, request):
        # Having committed an entry of its own term, a leader has applied all earlier ones.
        caught_up = self.role == "leader" and self.log[self.committed][0] == self.term
        if "local-reads" in flaws and caught_up and request["type"] == "read":
            self.answer(client, request, self.result(request))
        elif self.role == "leader":
            self.clients[len(self.log)] = (client, request)
            self.persist("log", len(self.log), [[self.term, request]])
        elif self.leader is not None:
            self.send(self.leader, {"type": "pass", "client": client, "request": request})
        else:
            self.answer(client, request, {"type": "error", "code": 11, "text": "no leader"})

    def on_pass(self, source, body):
        if self.role == "leader":
            self.on_request(body["client"], body["request"])
        else:
            self.answer(body["client"], body["request"], {"type": "error", "code": 11, "text": "no longer the leader"})

    def handle(self, message):
        source, body = message["src"], message["body"]
        kind = body["type"]
        if kind == "init":
            self.id, self.ids = body["node_id"], body["node_ids"]
            self.answer(source, body, {"type": "init_ok"})
        elif kind in ("read", "write", "cas"):
            self.on_request(source, body)
        else:
            getattr(self, "on_" + kind)(source, body)

    def run(self):
        rest = b""
        while True:
            if self.id is not None:
                if self.role == "leader":
                    self.replicate()
                elif time.monotonic() >= self.deadline:
                    self.start_election()
            sys.stdout.flush()
            if not select.select([sys.stdin], [], [], heartbeat / 4)[0]:
                continue
            data = os.read(0, 1 << 16)
            if not data:
                return
            *lines, rest = (rest + data).split(b"\n")
            for line in lines:
                self.handle(json.loads(line))


Raft().run()
