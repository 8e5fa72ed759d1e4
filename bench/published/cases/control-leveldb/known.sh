# A write fails half way on a full disk. LevelDB acknowledges the next one, and drops it when it is opened again.
. ./crash.sh
new_disk ext4
start python3 server.py
call write '{"rows": {"before": "1"}}'
fill_disk
call write '{"rows": {"refused": "'"$(letters 6000)"'"}}' || true
free_disk
call write '{"rows": {"after": "2"}}'
call close
crash
start python3 server.py
call read '{"keys": ["before", "after"]}'
