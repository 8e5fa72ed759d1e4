# It refuses to run as root.
home=$(dirname "$(dirname "$(readlink -f "$(command -v opensearch)")")")
[ -d /tmp/config ] || cp -r "$home/config" /tmp/config
mkdir -p /tmp/logs "$home/plugins"
printf '%s\n' -Xms256m -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$(grep -E 'javaagent|add-' "$home/config/jvm.options")" >/tmp/config/jvm.options
chown -R nobody /data /tmp/config /tmp/logs
export JAVA_HOME=/opt/server/conda/lib/jvm OPENSEARCH_PATH_CONF=/tmp/config OPENSEARCH_TMPDIR=/tmp
exec setpriv --reuid nobody opensearch -Enode.name="$NODE" -Epath.data=/data -Epath.logs=/tmp/logs \
  -Ehttp.host=0.0.0.0 -Etransport.host=0.0.0.0 -Enode.store.allow_mmap=false -Ecluster.routing.allocation.disk.threshold_enabled=false \
  -Ediscovery.seed_hosts=n1,n2,n3 -Ecluster.initial_cluster_manager_nodes=n1,n2,n3 \
  -Ecluster.fault_detection.leader_check.timeout=1s -Ecluster.fault_detection.follower_check.timeout=1s
