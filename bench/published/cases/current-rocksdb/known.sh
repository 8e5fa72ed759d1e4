# rocksdict rewrites rocksdict-config.json in place at each start. After a kill in between, the database does not open.
. ./crash.sh
new_disk ext4
start python3 server.py
call write '{"rows": {"a": "1"}}'
crash
start kill_at write db/rocksdict-config.json python3 server.py || true
start python3 server.py || start python3 server.py
call read '{"keys": ["a"]}'
