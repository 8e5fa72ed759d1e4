services:
  db: { image: example/db, stop_signal: SIGINT, stop_grace_period: 90s }
  proxy: { image: example/proxy, stop_signal: SIGQUIT, stop_grace_period: 1h0.5s }
  job: { image: example/job, stop_grace_period: 0s }
