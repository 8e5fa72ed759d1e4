# A put fails half way on a full disk. The next one is acknowledged, but cannot be read.
. ./crash.sh
new_disk ext4
start python3 server.py
call append '{"value": "before"}'
fill_disk
call append '{"value": "'"$(letters 20000)"'"}' || true
free_disk
call append '{"value": "after"}'
crash
start python3 server.py
echo "three takes: $(call take), $(call take | cut -c-80), $(call take | cut -c-80)"
