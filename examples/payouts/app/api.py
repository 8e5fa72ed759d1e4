from broker import STREAM, broker
from service import BadRequest, log, serve

# A script is atomic, so a key is never recorded without its message.
ENQUEUE_ONCE = """
if not redis.call('SET', KEYS[1], 1, 'NX', 'EX', 86400) then return 0 end
redis.call('XADD', KEYS[2], '*', 'id', ARGV[1], 'seller', ARGV[2], 'amount', ARGV[3])
return 1
"""


def request_payout(key, body):
    seller, amount = body.get("seller"), body.get("amount")
    if not key or len(key) > 64 or not isinstance(seller, str) or type(amount) is not int or amount < 1:
        raise BadRequest("a payout needs an Idempotency-Key of up to 64 characters, a seller and a positive amount")
    is_new = broker.eval(ENQUEUE_ONCE, 2, f"key:{key}", STREAM, key, seller, amount)
    log("payout queued" if is_new else "payout repeated", key=key)
    return 202, {"id": key}


def backlog(_key, _body):
    return 200, broker.xlen(STREAM)


serve({"POST /payouts": request_payout, "GET /backlog": backlog})
