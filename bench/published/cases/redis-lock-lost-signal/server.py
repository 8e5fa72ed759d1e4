import redis
from redis_lock import Lock, NotAcquired
from serve import REDIS_URL, serve

client = redis.Redis.from_url(REDIS_URL)
locks = {}


def handle(_method, path, _body):
    key, action, owner = path
    if action == 'acquire':
        lock = locks[key, owner] = Lock(client, key, expire=2)
        return 200, lock.acquire(timeout=1)
    lock = locks[key, owner]
    try:
        {'release': lock.release, 'renew': lock.extend}[action]()
        return 200, True
    except NotAcquired:
        return 200, False


serve(handle)
