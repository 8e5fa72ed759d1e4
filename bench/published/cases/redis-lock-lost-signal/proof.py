import time, uuid
import redis
from redis_lock import Lock
from serve import REDIS_URL, verdict

key = str(uuid.uuid4())
holder = Lock(redis.Redis.from_url(REDIS_URL), key, expire=2)
holder.acquire()


class Overtaken(redis.Redis):
    def blpop(self, *args):
        holder.release()
        return super().blpop(*args)


start = time.monotonic()
Lock(Overtaken.from_url(REDIS_URL), key, expire=2).acquire(timeout=1)
took = time.monotonic() - start
verdict(took > 0.9, f'the waiter got the free lock after {took:.1f} s')
