join=()
[ "$NODE" = n1 ] || join=(--join "$(getent hosts n1 | cut -d ' ' -f 1):9000")
exec dqlite-demo --api 0.0.0.0:8000 --db "$(hostname -i):9000" --dir /data "${join[@]}"
