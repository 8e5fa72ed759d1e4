# The write of a transaction is cut short, here by a full disk, and a kill comes before it is undone. Only one of its two rows is there.
. ./crash.sh
new_disk ext4
start kill_at ftruncate rows.db ./server
call write '{"rows": {"before": "1"}}'
fill_disk
call batch '{"rows": {"a": "'"$(letters 3000)"'", "b": "'"$(letters 3000)"'"}}' || true
wait $service || true
free_disk
start ./server
call read '{"keys": ["a", "b"]}' | tr -s x
