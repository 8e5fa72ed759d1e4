services:
  api: { image: example/api:1 }
---
services:
  api: { image: example/api:2 }
