from store import DATA, serve_rows
from unqlite import UnQLite

db = UnQLite(f'{DATA}/rows.db')


def write(rows):
    with db.transaction():
        for key, value in rows.items():
            db.delete(key) if value is None else db.store(key, value)


serve_rows(lambda key: db.fetch(key).decode() if db.exists(key) else None, write)
