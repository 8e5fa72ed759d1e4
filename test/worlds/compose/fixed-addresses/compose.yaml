services:
  node:
    image: example/node
    command: --advertise 172.28.0.10:7000
    networks:
      cluster: { ipv4_address: 172.28.0.10, priority: 5 }
      outside: {}
networks:
  outside: { external: true }
  cluster:
    internal: true
    enable_ipv6: false
    driver_opts: { com.docker.network.driver.mtu: 1400 }
    ipam:
      config: [{ subnet: 172.28.0.0/24, gateway: 172.28.0.1 }]
