services:
  worker:
    image: example/worker
    scale: 2
  both:
    image: example/worker
    scale: "2"
    deploy: { mode: replicated }
  idle:
    image: example/worker
    scale: 0
