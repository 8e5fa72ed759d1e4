# Like the image edoburu/pgbouncer: one database, whose login is in DATABASE_URL.
set -euo pipefail

[[ $DATABASE_URL =~ ://([^:]+):([^@]+)@([^:/]+)(:[0-9]+)?/(.*) ]]
read -r user password host database <<<"${BASH_REMATCH[1]} ${BASH_REMATCH[2]} ${BASH_REMATCH[3]} ${BASH_REMATCH[5]}"
echo "\"$user\" \"$password\"" >/tmp/userlist.txt
cat >/tmp/pgbouncer.ini <<END
[databases]
$database = host=$host
[pgbouncer]
listen_addr = 0.0.0.0
listen_port = 5432
unix_socket_dir =
auth_file = /tmp/userlist.txt
auth_type = ${AUTH_TYPE:-md5}
pool_mode = ${POOL_MODE:-session}
END
exec /usr/sbin/pgbouncer /tmp/pgbouncer.ini
