services:
  api: { image: example/api }
  metrics: { image: example/metrics, profiles: [monitoring] }
  shell: { image: example/shell, profiles: [tools] }
