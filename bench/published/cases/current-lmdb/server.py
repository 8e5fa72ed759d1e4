import lmdb
from store import DATA, serve_rows

db = lmdb.open(DATA, writemap=True, map_size=2**30)


def get(key):
    with db.begin() as transaction:
        value = transaction.get(key.encode())
        return value and value.decode()


def write(rows):
    with db.begin(write=True) as transaction:
        for key, value in rows.items():
            transaction.delete(key.encode()) if value is None else transaction.put(key.encode(), value.encode())


serve_rows(get, write)
