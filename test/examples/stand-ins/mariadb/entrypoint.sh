# Like the official image: initializes an empty data folder, and runs the SQL files in /docker-entrypoint-initdb.d.
set -euo pipefail
shopt -s nullglob

if [ ! -d /var/lib/mysql/mysql ]; then
  cp -a /empty/. /var/lib/mysql
  {
    echo 'FLUSH PRIVILEGES;'
    [ -z "${MARIADB_DATABASE:-}" ] || echo "CREATE DATABASE \`$MARIADB_DATABASE\`;"
    echo "GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';"
    cat /dev/null /docker-entrypoint-initdb.d/*.sql
  } | mariadbd --bootstrap
  find /var/lib/mysql -exec sync {} +
fi
exec "$@"
