services:
  main: { image: example/main }
  store: { image: example/store }
  sidecar:
    image: example/sidecar
    network_mode: service:main
    pid: service:main
    volumes_from: ["store:ro"]
