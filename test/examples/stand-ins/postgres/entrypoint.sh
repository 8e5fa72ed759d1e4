# Like the official image: initializes an empty data folder, runs the files in /docker-entrypoint-initdb.d on a server without TCP,
# and runs the server as an unprivileged user. As there, nothing syncs the rule for remote logins.
set -euo pipefail
shopt -s nullglob

[[ $1 != -* ]] || set -- postgres "$@"
[ "$1" = postgres ] || exec "$@"
if [ "$(id -u)" = 0 ]; then
  install -d -o nobody -m 700 "$PGDATA"
  install -d -o nobody /var/run/postgresql
  exec setpriv --reuid nobody --regid nogroup --clear-groups bash "$0" "$@"
fi

if [ ! -s "$PGDATA/PG_VERSION" ]; then
  export POSTGRES_USER=${POSTGRES_USER:-postgres}
  export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}
  method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  if [ -z "${POSTGRES_PASSWORD:-}" ] && [ "$method" != trust ]; then
    echo 'Error: Database is uninitialized and superuser password is not specified.' >&2
    exit 1
  fi
  eval 'initdb --username "$POSTGRES_USER" --pwfile <(echo "${POSTGRES_PASSWORD:-}") --auth trust '"${POSTGRES_INITDB_ARGS:-}" >/dev/null
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf"

  pg_ctl --silent --wait --options "$(printf '%q ' "${@:2}" -c listen_addresses=)" start
  sql=(psql --quiet --no-psqlrc -v ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname "$POSTGRES_DB")
  [ "$POSTGRES_DB" = postgres ] || createdb --username "$POSTGRES_USER" "$POSTGRES_DB"
  for file in /docker-entrypoint-initdb.d/*; do
    case $file in
      *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
      *.sql) "${sql[@]}" --file "$file" ;;
      *.sql.gz) gunzip -c "$file" | "${sql[@]}" ;;
    esac
  done
  pg_ctl --silent --wait --mode fast stop
fi
exec "$@"
