from redis import Redis
from redis.backoff import NoBackoff
from redis.retry import Retry

STREAM = "payouts"
GROUP = "consumers"

broker = Redis("broker", decode_responses=True, socket_timeout=2, socket_connect_timeout=2, retry=Retry(NoBackoff(), 0))
