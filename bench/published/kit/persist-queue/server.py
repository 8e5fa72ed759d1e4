import os

from persistqueue import Empty, Queue
from store import DATA, serve

os.makedirs(f'{DATA}/tmp', exist_ok=True)
queue = Queue(f'{DATA}/queue', chunksize=5, tempdir=f'{DATA}/tmp')


def take(_):
    try:
        value = queue.get(block=False)
    except Empty:
        return None
    queue.task_done()
    return value


serve(append=lambda call: queue.put(call['value']), take=take)
