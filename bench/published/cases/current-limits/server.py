import time

from limits import parse, storage, strategies
from serve import REDIS_URL, serve

limiter = strategies.MovingWindowRateLimiter(storage.storage_from_string(REDIS_URL))
limit = parse('10 per 2 second')


def handle(_method, path, _body):
    action, user = path[:2]
    if action == 'consume':
        return (200 if limiter.hit(limit, user, cost=int(path[2])) else 429), {}
    if action == 'reset':
        return 200, limiter.clear(limit, user)
    stats = limiter.get_window_stats(limit, user)
    return 200, (stats.remaining if action == 'remaining' else stats.reset_time - time.time())


serve(handle)
