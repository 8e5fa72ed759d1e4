# What the `.sh` scripts share: they crash a case's service on a small disk of its own, without pitchpole. They need root.
set -euo pipefail

# The mounts, the port and the processes end with these namespaces.
if [ $$ != 1 ]; then exec unshare --mount --net --pid --fork --kill-child --mount-proc bash "$0"; fi
ip link set lo up
mkdir -p scratch
mount -t tmpfs tmpfs scratch
mkdir scratch/disk
export DATA=$PWD/scratch/disk/data BIND=127.0.0.1 PYTHONPATH=site

# new_disk ext4|xfs
new_disk() {
  truncate -s 300M scratch/image
  if [ "$1" = ext4 ]; then mkfs.ext4 -q -b 4096 scratch/image; else mkfs.xfs -q scratch/image; fi
  mount -o loop scratch/image scratch/disk
  mkdir "$DATA"
}

# start <command>: fails, with the last line of the service's output, if it exits before it listens.
start() {
  "$@" >scratch/output 2>&1 &
  service=$!
  until ss -Hltn | grep -q :8080; do
    if [ ! -d /proc/$service ]; then
      echo "it does not open: $(tail -1 scratch/output)"
      return 1
    fi
    sleep 0.05
  done
}

# call <operation> [JSON]: prints the answer as a line, and fails unless it is a success.
call() { curl -s --fail-with-body --noproxy '*' "http://127.0.0.1:8080/$1" -d "${2:-}" | awk '{ print }'; }

letters() { head -c "$1" /dev/zero | tr '\0' x; }

# kill_at <system call> <file> <command>: kills the command just before its first such call on that file.
kill_at() { strace -f -o /dev/null -e "inject=$1:signal=KILL" -P "$DATA/$2" "${@:3}"; }

crash() {
  kill -KILL $service
  wait $service || true
}

# A copy of the mounted image has only what has reached the device. The journal is committed first, as it is every few seconds.
power_loss() {
  touch scratch/disk/other
  sync scratch/disk/other
  cp scratch/image scratch/copy
  crash
  umount scratch/disk
  mount -o loop scratch/copy scratch/disk
}

fill_disk() {
  fallocate -l 300M scratch/disk/filler || true
  dd if=/dev/zero bs=4096 >>scratch/disk/filler || true
}

free_disk() {
  rm scratch/disk/filler
  sync -f scratch/disk
}
