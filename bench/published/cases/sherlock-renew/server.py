import redis
from sherlock import RedisLock
from sherlock.lock import LockException
from serve import REDIS_URL, serve

client = redis.Redis.from_url(REDIS_URL)
held = {}


def status_of(path):
    key, action, owner = path
    if action == 'acquire':
        lock = RedisLock(key, client=client, expire=3)
        if not lock.acquire(blocking=False):
            return 409
        held[key, owner] = lock
        return 200
    if (key, owner) not in held:
        return 409
    if action == 'renew':
        return 200 if held[key, owner].renew() else 409
    try:
        held.pop((key, owner)).release()
        return 200
    except LockException:
        return 409


serve(lambda _method, path, _body: (status_of(path), {}))
