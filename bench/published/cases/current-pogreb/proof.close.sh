# Close removes the lock file, which asks for a recovery, without syncing the index. After a power loss, the next start fails.
. ./crash.sh
new_disk ext4
start ./server
call write '{"rows": {"a": "1"}}'
call close
power_loss
first=$(start ./server) || true
start ./server
echo "$first; after another start: $(call read '{"keys": ["a"]}')"
