# Shrink renames its new file without syncing it. After a power loss on XFS, the database is empty.
. ./crash.sh
new_disk xfs
start ./server
call write '{"rows": {"a": "1"}}'
call maintain
power_loss
start ./server
call read '{"keys": ["a"]}'
