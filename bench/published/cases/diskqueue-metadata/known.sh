# Put returns before the sync. After a kill before the very first metadata file is written, the message is not read.
. ./crash.sh
new_disk ext4
start strace -f -o /dev/null -e inject=fsync:delay_enter=500ms -e inject=renameat:signal=KILL ./server
call append '{"value": "first"}'
wait $service || true
start ./server
call append '{"value": "second"}'
echo "two takes: $(call take), $(call take)"
