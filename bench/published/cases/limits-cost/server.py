from limits import parse, storage, strategies
from serve import REDIS_URL, serve

store = storage.storage_from_string(REDIS_URL)
limiter = strategies.MovingWindowRateLimiter(store)
limit = parse('10 per 2 second')


def handle(_method, path, _body):
    user, cost = path
    return (200 if limiter.hit(limit, user, cost=int(cost)) else 429), {}


serve(handle)
