services:
  lists:
    image: example/node
    ulimits:
      nproc: 4096
      memlock: { soft: -1, hard: -1 }
      nofile: { soft: "${FILES:-1024}", hard: 65536 }
      core: 0
    sysctls: [net.core.somaxconn=1024]
    extra_hosts: ["second:10.0.0.2", "first=10.0.0.1", "six:[::1]"]
  mappings:
    image: example/node
    ulimits:
      core: { soft: 0, hard: 9223372036854775807 }
    sysctls: { net.ipv4.tcp_syncookies: 0 }
    extra_hosts: { first: 10.0.0.1, both: [10.0.0.3, "::2"] }
