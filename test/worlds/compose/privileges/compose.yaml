services:
  node:
    image: example/node
    privileged: yes
    read_only: true
    cap_add: [NET_ADMIN]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    group_add: [20, audio]
    dns: 10.0.0.53
    storage_opt: { size: 1G }
