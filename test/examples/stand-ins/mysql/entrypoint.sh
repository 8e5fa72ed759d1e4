# Like the official image: initializes an empty data folder, and runs the files in /docker-entrypoint-initdb.d on a server without TCP.
set -euo pipefail
shopt -s nullglob

[[ $1 != -* ]] || set -- mysqld "$@"
[ "$1" = mysqld ] || exec "$@"
if [ ! -d /var/lib/mysql/mysql ]; then
  chown nobody /var/lib/mysql
  "$@" --initialize-insecure
  "$@" --daemonize --skip-networking
  {
    echo 'SET @@SESSION.SQL_LOG_BIN = 0;'
    echo "ALTER USER root@localhost IDENTIFIED BY '${MYSQL_ROOT_PASSWORD:-}';"
    echo "CREATE USER root@'%' IDENTIFIED BY '${MYSQL_ROOT_PASSWORD:-}'; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;"
    [ -z "${MYSQL_DATABASE:-}" ] || echo "CREATE DATABASE \`$MYSQL_DATABASE\`;"
    [ -z "${MYSQL_USER:-}" ] || echo "CREATE USER '$MYSQL_USER' IDENTIFIED BY '$MYSQL_PASSWORD'; GRANT ALL ON \`$MYSQL_DATABASE\`.* TO '$MYSQL_USER';"
  } | mysql -uroot
  export MYSQL_PWD=${MYSQL_ROOT_PASSWORD:-}
  for file in /docker-entrypoint-initdb.d/*; do
    case $file in
      *.sh) . "$file" ;;
      *.sql) mysql -uroot ${MYSQL_DATABASE:-} <"$file" ;;
    esac
  done
  mysqladmin -uroot shutdown
  unset MYSQL_PWD
fi
exec "$@"
