# After a kill between the append that fills a segment and the update of wal-meta.db, appends are refused, also after a restart.
. ./crash.sh
new_disk ext4
start ./server
call append '{"value": "first"}'
crash
start kill_at pwrite64 wal-meta.db ./server
call append '{"value": "'"$(letters 20000)"'"}' || true
wait $service || true
start ./server
call append '{"value": "next"}' || true
crash
start ./server
call append '{"value": "next"}'
