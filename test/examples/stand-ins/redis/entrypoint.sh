# Like the official image: flags and a file of settings are for the server, and any other command runs as it is.
case $1 in -* | *.conf) set -- redis-server "$@" ;; esac
# The official image is compiled with protected mode off.
[ "$1" != redis-server ] || set -- "$@" --protected-mode no
exec "$@"
