from diskcache import Index
from store import DATA, serve_rows

db = Index(DATA)


def write(rows):
    for key, value in rows.items():
        if value is None:
            del db[key]
        else:
            db[key] = value


serve_rows(db.get, write)
