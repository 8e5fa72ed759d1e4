# Like the official image: initializes an empty data folder, and runs the SQL files in /docker-entrypoint-initdb.d.
set -euo pipefail
shopt -s nullglob

[[ $1 != -* ]] || set -- mariadbd "$@"
if [[ $1 =~ ^(mariadbd|mysqld)$ && ! -d /var/lib/mysql/mysql ]]; then
  # This takes the place of `mariadb-install-db`, whose server syncs what it writes.
  cp -a /empty/. /var/lib/mysql
  find /var/lib/mysql -exec sync {} +
  {
    echo 'FLUSH PRIVILEGES;'
    [ -z "${MARIADB_DATABASE:-}" ] || echo "CREATE DATABASE \`$MARIADB_DATABASE\`;"
    echo "GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';"
    [ -z "${MARIADB_DATABASE:-}" ] || echo "USE \`$MARIADB_DATABASE\`;"
    cat /dev/null /docker-entrypoint-initdb.d/*.sql
  } | mariadbd --bootstrap --wsrep-on=OFF
fi
exec "$@"
