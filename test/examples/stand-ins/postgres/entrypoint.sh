# Like the official image: initializes an empty data folder, and runs the server as an unprivileged user.
set -euo pipefail
unprivileged=(setpriv --reuid nobody --regid nogroup --clear-groups)
install -d -o nobody -m 700 "$PGDATA"
install -d -o nobody /var/run/postgresql

if [ ! -s "$PGDATA/PG_VERSION" ]; then
  install -o nobody -m 600 <(echo "$POSTGRES_PASSWORD") /var/run/postgresql/password
  "${unprivileged[@]}" initdb --username postgres --pwfile /var/run/postgresql/password --auth trust --no-sync >/dev/null
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
  find "$PGDATA" -exec sync {} +
fi
exec "${unprivileged[@]}" "$@"
