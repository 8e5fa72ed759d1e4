# A login, writes with and without a reply, cursors, errors, a transaction, secrets, and compression.
import contextlib
import sys
import time

from pymongo import InsertOne, MongoClient, WriteConcern
from pymongo.errors import OperationFailure

url = f"mongodb://ann:hunter2@127.0.0.1:{sys.argv[1]}/?directConnection=true"
with MongoClient(url.replace("ann:hunter2@", "")) as client:
    client.admin.command("replSetInitiate")
    while not client.admin.command("hello")["isWritablePrimary"]:
        time.sleep(1)
    client.admin.command("createUser", "ann", pwd="hunter2", roles=["root"])
with MongoClient(url) as client:
    shop = client.shop
    shop.orders.insert_many([{"_id": "order-1", "total": 12.5}, {"_id": "order-2", "note": "größe"}])
    with contextlib.suppress(OperationFailure):
        shop.orders.insert_one({"_id": "order-1"})
    shop.orders.update_one({"_id": "order-3"}, {"$set": {"paid": True}})
    shop.orders.find_one_and_update({"_id": "order-3"}, {"$set": {"paid": True}})
    shop.orders.find_one({"_id": "order-3"})
    list(shop.orders.find(batch_size=1, limit=2))
    shop.orders.aggregate([{"$merge": "totals"}])
    with contextlib.suppress(OperationFailure):
        shop.orders.find_one({"$wrong": 1})
    shop.log_2026.with_options(write_concern=WriteConcern(w=0)).insert_one({"_id": 1})
    with client.start_session() as session, session.start_transaction():
        shop.orders.delete_one({"_id": "order-2"}, session=session)
    client.bulk_write([InsertOne({"_id": "ann", "login": {"password": ["hunter2"]}}, "shop.users")])
    shop.sessions.insert_one({"_id": "hunter2"})
    shop.sessions.find_one()
with MongoClient(url, compressors="zlib") as client:
    client.shop.orders.find_one()
