import sqlite3
import threading

from service import BadRequest, log, serve

lock = threading.Lock()
db = sqlite3.connect("/data/bank.db", isolation_level=None, check_same_thread=False)
db.execute("PRAGMA journal_mode = WAL")
db.execute("PRAGMA synchronous = FULL")
db.execute("CREATE TABLE IF NOT EXISTS transfers (key TEXT PRIMARY KEY, reference TEXT, recipient TEXT, amount INTEGER)")


def transfer(key, body):
    if not key:
        raise BadRequest("a transfer needs an Idempotency-Key")
    row = (key, body["reference"], body["recipient"], body["amount"])
    with lock:
        is_new = db.execute("INSERT OR IGNORE INTO transfers VALUES (?, ?, ?, ?)", row).rowcount == 1
    log("transfer made" if is_new else "transfer repeated", key=key, reference=body["reference"])
    return (201 if is_new else 200), {}


def references(_key, _body):
    with lock:
        return 200, [reference for (reference,) in db.execute("SELECT reference FROM transfers")]


serve({"POST /transfers": transfer, "GET /transfers": references})
