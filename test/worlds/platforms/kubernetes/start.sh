#!/bin/bash
# Starts a single-node cluster inside the sandbox, in the folder of cluster.ts. It exits if a component does.
set -eu
cgroup=$1

# The kubelet and the pods get the cgroup `$cgroup` as the root of every hierarchy, so they cannot reach the host's others.
hierarchies=$(findmnt --noheadings --raw --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS)
if [ "${2-}" != confined ]; then
  while read -r path type _; do
    mkdir "$path/$cgroup" "$path/$cgroup/node"
    if [ "$type" = cgroup ] && [ -e "$path/cpuset.cpus" ]; then
      for file in cpuset.cpus cpuset.mems; do tee "$path/$cgroup"/{,node/}$file < "$path/$file" > /dev/null; done
    fi
    echo $$ > "$path/$cgroup/cgroup.procs"
  done <<< "$hierarchies"
  exec unshare --cgroup --uts --ipc bash "$0" "$cgroup" confined
fi
while read -r path type options; do
  umount --lazy "$path"
  mount -t "$type" -o "$options" none "$path"
  # In cgroup v2, a parent of other cgroups may have no processes.
  echo $$ > "$path/node/cgroup.procs"
done <<< "$hierarchies"

# The kubelet insists on these host-wide settings. It reads them from plain files, and the real ones are read-only.
mount --bind -o ro /proc/sys /proc/sys
mount -o remount,bind,ro /sys
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" > "$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
mount -t tmpfs none /var/log

# Kubernetes refuses a loopback address for a node. Like everything in the sandbox, this one has no route to the outside.
address=10.99.0.1
ip address add $address/32 dev lo

start() { "$@" > "$1.log" 2>&1 & }
await() {
  until "$@" > /dev/null 2>&1; do
    [ "$(jobs -rp | wc -l)" = "$components" ] || { tail -n 5 ./*.log; exit 1; }
    sleep 0.5
  done
}

start containerd --config containerd.toml
start etcd --data-dir /run/etcd
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address $address \
  --cert-dir certificates --token-auth-file tokens.csv --kubelet-preferred-address-types InternalIP \
  --service-cluster-ip-range 10.99.1.0/24 --service-account-issuer https://kubernetes.default.svc \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
components=3
await ctr version
ctr --namespace k8s.io images import image.tar
await kubectl get --raw /readyz

client=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
start kube-controller-manager "${client[@]}" --root-ca-file certificates/apiserver.crt
start kube-scheduler "${client[@]}"
start kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --hostname-override node --node-ip $address
components=6
await kubectl wait --for condition=Ready node/node --timeout 5s
await kubectl get serviceaccount/default configmap/kube-root-ca.crt
echo 'cluster ready'
wait -n
