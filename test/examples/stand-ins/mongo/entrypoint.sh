# Like the official image: creates the root user on a server that only it can reach, and listens on all addresses.
set -euo pipefail
shopt -s nullglob

[[ $1 != -* ]] || set -- mongod "$@"
[ "$1" = mongod ] || exec "$@"
if [ "$(id -u)" = 0 ]; then
  chown -R nobody /data/db
  exec setpriv --reuid nobody --regid nogroup --clear-groups bash "$0" "$@"
fi

if [ -n "${MONGO_INITDB_ROOT_USERNAME:-}" ]; then
  set -- "$@" --auth
  if [ ! -e /data/db/WiredTiger ]; then
    mongod --bind_ip 127.0.0.1 --logpath /tmp/init.log --fork
    mongosh admin --eval 'db.createUser({ user: process.env.MONGO_INITDB_ROOT_USERNAME, pwd: process.env.MONGO_INITDB_ROOT_PASSWORD, roles: ["root"] })'
    mongod --shutdown
  fi
fi
[[ " $* " == *' --bind_ip'* ]] || set -- "$@" --bind_ip_all
exec "$@"
