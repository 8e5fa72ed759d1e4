services:
  first: { image: example/store, volumes: ["settings:/settings:ro", "data:/data", "shared:/shared:rw"] }
  second:
    image: example/store
    volumes: [{ type: volume, source: shared, target: /shared, read_only: "true" }]
volumes:
  settings:
  data: { name: shop-data }
  shared: { labels: [purpose=exchange] }
  unused:
