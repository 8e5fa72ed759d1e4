# etcd's API, with messages that are written by hand: errors, a login, and a stream in both directions.
import contextlib
import queue
import sys

import grpc


def field(number, value):
    return bytes([number << 3 | 2, len(value)]) + value


with grpc.insecure_channel(f"127.0.0.1:{sys.argv[1]}") as channel:
    put = channel.unary_unary("/etcdserverpb.KV/Put")
    channel.unary_unary("/grpc.health.v1.Health/Check")(b"")
    requests = queue.SimpleQueue()
    watch = channel.stream_stream("/etcdserverpb.Watch/Watch")(iter(requests.get, None))
    requests.put(field(1, field(1, b"order-1")))
    next(watch)
    put(field(1, b"order-1") + field(2, "größe".encode()), metadata=[("x-request-id", "r1"), ("x-api-key", "hunter2")])
    next(watch)
    requests.put(field(2, b""))
    next(watch)
    watch.cancel()
    with contextlib.suppress(grpc.RpcError):
        put(b"")
    with contextlib.suppress(grpc.RpcError):
        channel.unary_unary("/etcdserverpb.Auth/Authenticate")(field(1, b"ann") + field(2, b"hunter2"))
    channel.unary_unary("/etcdserverpb.KV/Range")(field(1, b"order-1"))
