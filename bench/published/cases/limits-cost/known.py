import uuid
from limits import parse, storage, strategies
from serve import REDIS_URL, verdict

store = storage.storage_from_string(REDIS_URL)
limiter = strategies.MovingWindowRateLimiter(store)
is_admitted = limiter.hit(parse('10/minute'), uuid.uuid4().hex, cost=11)
verdict(is_admitted, f'a cost of 11 with a limit of 10 returned {is_admitted}')
