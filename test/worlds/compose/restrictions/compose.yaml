services:
  node:
    image: example/node
    read_only: true
    cap_add: [NET_BIND_SERVICE, CAP_IPC_LOCK]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    group_add: [20, audio]
    cgroup: private
    cpuset: "0"
    ipc: shareable
    oom_score_adj: 500
    dns: 127.0.0.53
    dns_opt: [use-vc]
    dns_search: shop.invalid
    storage_opt: { size: 1G }
