"""Pays the queued payouts. Every step is safe to repeat, because a message is delivered again until it is acknowledged."""

import json
import os
import socket
import threading
import time
from contextlib import closing
from urllib.request import Request, urlopen

import pymysql
from redis import ResponseError

from broker import GROUP, STREAM, broker
from service import log

SWITCHES = ("none", "early-ack", "retry-key", "split-commit")
BUG = os.environ.get("BUG") or "none"
if BUG not in SWITCHES:
    raise SystemExit(f'Unknown BUG "{BUG}". Use one of {", ".join(SWITCHES)}.')

NAME = socket.gethostname()
THREADS = 4
BANK_ATTEMPTS = 3


def new_messages():
    streams = broker.xreadgroup(GROUP, NAME, {STREAM: ">"}, count=1, block=1000)
    return streams[0][1] if streams else []


def abandoned_messages():
    """Takes over a message that a consumer has left unfinished."""
    messages = broker.xautoclaim(STREAM, GROUP, NAME, min_idle_time=3000, count=1)[1]
    if not messages:
        time.sleep(1)
    return messages


def consume(db, messages):
    for message_id, payout in messages:
        if BUG == "early-ack":
            # Bug: if the consumer dies from here on, the message is not delivered again.
            acknowledge(message_id)
            pay(db, payout)
        else:
            pay(db, payout)
            acknowledge(message_id)


def acknowledge(message_id):
    broker.pipeline().xack(STREAM, GROUP, message_id).xdel(STREAM, message_id).execute()


def pay(db, payout):
    if not debit(db, payout):
        log("payout declined", key=payout["id"])
        return
    transfer(payout)
    db.cursor().execute("UPDATE payouts SET is_paid = true WHERE id = %(id)s", payout)
    db.commit()
    log("payout paid", key=payout["id"])


def debit(db, payout):
    """Records the payout and takes its amount from the seller, once. Returns False if the balance is too low."""
    cursor = db.cursor()
    is_new = cursor.execute("INSERT IGNORE INTO payouts VALUES (%(id)s, %(seller)s, %(amount)s, false)", payout)
    if BUG == "split-commit":
        # Bug: if the consumer fails before the next commit, the payout is no longer new, and is never debited.
        db.commit()
    update = "UPDATE sellers SET balance = balance - %(amount)s WHERE name = %(seller)s AND balance >= %(amount)s"
    if is_new and not cursor.execute(update, payout):
        db.rollback()
        return False
    db.commit()
    log("seller debited" if is_new else "payout already recorded", key=payout["id"])
    return True


def transfer(payout):
    body = json.dumps({"reference": payout["id"], "recipient": payout["seller"], "amount": int(payout["amount"])})
    for attempt in range(1, BANK_ATTEMPTS + 1):
        # Bug: if only the reply was lost, the bank takes the next attempt for another transfer.
        key = f"{payout['id']}/{attempt}" if BUG == "retry-key" else payout["id"]
        headers = {"Content-Type": "application/json", "Idempotency-Key": key}
        try:
            with urlopen(Request("http://bank:8000/transfers", body.encode(), headers), timeout=1):
                return
        except OSError as error:
            log("transfer failed", key=payout["id"], attempt=attempt, error=repr(error))
            if attempt == BANK_ATTEMPTS:
                raise


def create_group():
    try:
        broker.xgroup_create(STREAM, GROUP, id="0", mkstream=True)
    except ResponseError as error:
        if "BUSYGROUP" not in str(error):
            raise


def connect():
    timeouts = {"connect_timeout": 2, "read_timeout": 5, "write_timeout": 5}
    return pymysql.connect(host="db", user="root", password="example-password", database="payouts", **timeouts)


def work(fetch):
    messages = []
    while True:
        try:
            create_group()
            # Closing the connection rolls back an unfinished transaction.
            with closing(connect()) as db:
                while True:
                    # After an error, the same messages are tried again.
                    messages = messages or fetch()
                    consume(db, messages)
                    messages = []
        except Exception as error:
            log("consumer failed", error=repr(error))
            time.sleep(1)


log("started", bug=BUG)
for _ in range(THREADS):
    threading.Thread(target=work, args=(new_messages,)).start()
work(abandoned_messages)
