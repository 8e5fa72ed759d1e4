# Like the official image: an agent gets the folders for its data and its settings.
[ -z "$CONSUL_LOCAL_CONFIG" ] || echo "$CONSUL_LOCAL_CONFIG" >/consul/config/local.json
[ "$1" != agent ] || set -- consul agent -data-dir=/consul/data -config-dir=/consul/config -hcl 'disable_update_check = true' "${@:2}"
exec "$@"
