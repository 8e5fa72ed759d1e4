# A write is cut short, here by a full disk. A synced write after the recovery is lost in the next recovery.
. ./crash.sh
new_disk ext4
start ./server
call write '{"rows": {"before": "1"}}'
fill_disk
call write '{"rows": {"cut": "'"$(letters 6000)"'"}}' || true
crash
free_disk
start ./server
call write '{"rows": {"after": "2"}}'
crash
start ./server
call read '{"keys": ["before", "after"]}'
