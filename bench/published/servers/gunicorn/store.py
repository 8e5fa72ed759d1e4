"""Registers in SQLite, which the workers of Gunicorn share. GET /key reads one, and PUT /key writes it."""
import sqlite3

database = sqlite3.connect('/data/store.db', timeout=10, isolation_level=None)
database.execute('pragma synchronous = extra')
database.execute('create table if not exists registers (key text primary key, value blob)')


def application(request, start_response):
    key = request['PATH_INFO']
    if request['REQUEST_METHOD'] == 'PUT':
        database.execute('replace into registers values (?, ?)', (key, request['wsgi.input'].read()))
    rows = database.execute('select value from registers where key = ?', (key,)).fetchall()
    start_response('200 OK', [('Content-Type', 'application/json')])
    return [rows[0][0] if rows else b'null']
