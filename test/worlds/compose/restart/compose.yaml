services:
  always: { image: example/node, restart: always }
  never: { image: example/node, restart: no }
  limited: { image: example/node, restart: "on-failure:3" }
  unless: { image: example/node, restart: unless-stopped }
