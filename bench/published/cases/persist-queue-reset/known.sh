# A put is not synced until its file is full, but the count of items reaches the disk. After a power loss, a take fails.
. ./crash.sh
new_disk ext4
start python3 server.py
call append '{"value": "first"}'
call append '{"value": "second"}'
power_loss
start python3 server.py
call take
