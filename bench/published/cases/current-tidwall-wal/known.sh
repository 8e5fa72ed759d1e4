# An append fails half way on a full disk. The next one is acknowledged, but the log does not open again.
. ./crash.sh
new_disk ext4
start ./server
call append '{"value": "before"}'
fill_disk
call append '{"value": "'"$(letters 6000)"'"}' || true
free_disk
call append '{"value": "after"}'
crash
start ./server || true
