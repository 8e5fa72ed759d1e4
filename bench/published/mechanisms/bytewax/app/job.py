"""Sums a Redis list into windows with bytewax. The argument plants a mistake of ours."""
import json
import os
import signal
import sys
from datetime import datetime, timedelta, timezone
from pathlib import Path

import bytewax.operators as op
from bytewax.dataflow import Dataflow
from bytewax.inputs import FixedPartitionedSource, StatefulSourcePartition
from bytewax.operators.windowing import EventClock, TumblingWindower, fold_window
from bytewax.recovery import RecoveryConfig, init_db_dir
from bytewax.run import cli_main
from redis import Redis
from redis.backoff import ConstantBackoff
from redis.exceptions import ConnectionError
from redis.retry import Retry

epoch, minute = datetime.fromtimestamp(0, timezone.utc), timedelta(minutes=1)
redis = Redis("redis", retry=Retry(ConstantBackoff(0.1), -1), retry_on_error=[ConnectionError, OSError])


class Partition(StatefulSourcePartition):
    def __init__(self, offset):
        self.offset = offset

    def next_batch(self):
        batch = redis.lrange("events", self.offset, -1)
        self.offset += len(batch)
        return [json.loads(event) for event in batch]

    def next_awake(self):
        return datetime.now(timezone.utc) + timedelta(milliseconds=50)

    def snapshot(self):
        return self.offset


class Source(FixedPartitionedSource):
    def list_parts(self):
        return ["events"]

    def build_part(self, step, part, offset):
        return Partition(redis.llen("events") if sys.argv[1] == "resumes-at-end" else offset or 0)


def store(step, result):
    key, (window, total) = result
    redis.hset("windows", f"{key} {window}", json.dumps({"key": key, "start": window * 60_000, "sum": total}))


flow = Dataflow("sums")
events = op.key_on("key", op.input("source", flow, Source()), lambda event: event["key"])
# Event time is in the past, so a timer for the end of a window would always be due.
clock = EventClock(lambda event: epoch + timedelta(milliseconds=event["time"]), minute, to_system_utc=lambda _: None)
sums = fold_window("sum", events, clock, TumblingWindower(minute, epoch), int, lambda total, event: total + event["amount"], int.__add__)
op.inspect("sink", sums.down, store)

state = Path("/tmp/state")
if not state.exists():
    state.mkdir()
    init_db_dir(state, 1)
# `sys.exit` would raise inside a step of the dataflow, which ends the process with a panic.
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
cli_main(flow, epoch_interval=timedelta(seconds=1), recovery_config=RecoveryConfig(state))
