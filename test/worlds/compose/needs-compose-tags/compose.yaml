services:
  api: { image: example/api, ports: ["8080:80"], environment: { LEVEL: info } }
