services:
  first: { image: example/store, volumes: [/var/lib/store/] }
  second:
    image: example/store
    volumes: [{ type: volume, target: /var/lib/store }]
