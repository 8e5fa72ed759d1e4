from rocksdict import Rdict, WriteBatch, WriteOptions
from store import DATA, serve_rows

db = Rdict(f'{DATA}/db')
synced = WriteOptions()
synced.sync = True


def write(rows):
    batch = WriteBatch()
    for key, value in rows.items():
        batch.delete(key) if value is None else batch.put(key, value)
    db.write(batch, synced)


serve_rows(db.get, write, maintain=lambda: db.compact_range(None, None))
