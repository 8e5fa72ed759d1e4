cat >/tmp/vm.args <<END
-name couchdb@$(hostname -i)
-setcookie test
-kernel net_ticktime 8
-kernel prevent_overlapping_partitions false
-noinput
END
[ -f /data/local.ini ] || { cat >/data/local.ini <<END; sync; }
[couchdb]
database_dir = /data/db
view_index_dir = /data/db
[chttpd]
bind_address = 0.0.0.0
[cluster]
q = 1
seedlist = $(for node in n1 n2 n3; do until getent hosts $node; do sleep 0.1; done | sed 's/ .*//; s/^/couchdb@/'; done | paste -s -d ,)
[admins]
admin = -hashed-$(printf testsalt | sha1sum | cut -d ' ' -f 1),salt
END
COUCHDB_ARGS_FILE=/tmp/vm.args COUCHDB_INI_FILES="$(find /opt/server -name default.ini) /data/local.ini" exec couchdb
