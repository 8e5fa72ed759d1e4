import redis
from redis.exceptions import LockError
from serve import REDIS_URL, serve

client = redis.Redis.from_url(REDIS_URL)
locks = {}


def handle(_method, path, _body):
    key, action, owner = path
    if action == 'acquire':
        locks[key, owner] = client.lock(key, timeout=2, blocking_timeout=1, thread_local=False)
    lock = locks[key, owner]
    perform = {'acquire': lock.acquire, 'release': lock.release, 'renew': lock.reacquire, 'held': lock.owned}[action]
    try:
        return 200, perform()
    except LockError:
        return 200, False


serve(handle)
