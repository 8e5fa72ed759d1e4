"""
1. A follower whose log ends in entries that were never committed does not catch up if it lacks more than one batch (64 KiB).
   It rejects the first batch and asks for an earlier entry. It then rejects the second and asks for the end of its log, which the leader keeps.
2. A deposed leader acknowledges a write that no other node has. It takes the new leader's commit index from the first part of a snapshot,
   and applies its own uncommitted entries up to there.
"""
import os, socket, tempfile, time
from pysyncobj import SyncObj, SyncObjConf, replicated


class Node(SyncObj):
    def __init__(self, address, addresses, folder):
        conf = SyncObjConf(journalFile=f'{folder}/{address}', autoTick=False, connectionRetryTime=0.3)
        super().__init__(address, [other for other in addresses if other != address], conf)
        self.texts = set()

    @replicated
    def write(self, text):
        self.texts.add(text)


def free_address():
    with socket.create_server(('127.0.0.1', 0)) as server:
        return f'127.0.0.1:{server.getsockname()[1]}'


def tick(nodes, is_done, seconds=30):
    end = time.monotonic() + seconds
    while time.monotonic() < end and not is_done():
        for node in nodes:
            node.doTick(0.01)
    return is_done()


def elect(nodes):
    assert tick(nodes, lambda: sum(node._isLeader() for node in nodes) == 1)
    return sorted(nodes, key=lambda node: not node._isLeader())


def commits(nodes, count):
    errors = []
    for _ in range(count):
        nodes[0].write('x' * 1000, callback=lambda _, error: errors.append(error))
    return tick(nodes, lambda: errors == [0] * count)


def majority_serves(missed_writes, folder):
    addresses = [free_address() for _ in range(3)]
    restart = lambda node: Node(node.selfNode.id, addresses, folder)
    former, *others = elect([Node(address, addresses, folder) for address in addresses])
    assert commits([former, *others], 1)
    for node in others:
        node.destroy()
    former.write('never committed')
    tick([former], lambda: False, 0.5)
    former.destroy()

    leader, follower = elect([restart(node) for node in others])
    assert commits([leader, follower], missed_writes)
    follower.destroy()
    leader.destroy()
    return commits(elect([restart(leader), restart(former)]), 1)


def acknowledges_lost_write(compacts, folder):
    addresses = [free_address() for _ in range(3)]
    former, *others = elect([Node(address, addresses, folder) for address in addresses])
    assert commits([former, *others], 1)
    for node in others:
        node.destroy()
    errors = []
    former.write('never committed', callback=lambda _, error: errors.append(error))
    tick([former], lambda: False, 0.5)

    others = elect([Node(node.selfNode.id, addresses, folder) for node in others])
    if compacts:
        # A large snapshot does not arrive in one read.
        for _ in range(200):
            others[0].write(os.urandom(30_000))
    assert commits(others, 5)
    if compacts:
        for node in others:
            node.forceLogCompaction()
        tick(others, lambda: False, 2)
    tick([former, *others], lambda: errors, 10)
    return errors == [0] and all('never committed' not in node.texts for node in others)


results = []
for missed_writes in (10, 100):
    with tempfile.TemporaryDirectory() as folder:
        outcome = 'commit a write' if majority_serves(missed_writes, folder) else 'commit nothing for 30 s'
    results.append(f'{missed_writes} kB behind, two of three nodes {outcome}')
for compacts in (False, True):
    with tempfile.TemporaryDirectory() as folder:
        outcome = 'acknowledges' if acknowledges_lost_write(compacts, folder) else 'does not acknowledge'
    results.append(f'{"with" if compacts else "without"} a snapshot, a deposed leader {outcome} a write that is lost')
print('; '.join(results))
