services:
  full:
    image: example/db
    healthcheck:
      test: [CMD, ready, --quiet]
      interval: 1m30s
      timeout: 2500ms
      retries: ${RETRIES:-7}
      start_period: 0.5m
      start_interval: 250ms
  shell:
    image: example/db
    healthcheck: { test: ready --user $$USER || exit 1 }
  explicit:
    image: example/db
    healthcheck: { test: [CMD-SHELL, ready], retries: 0, disable: false }
  timing:
    image: example/db
    healthcheck: { interval: 2s }
  disabled:
    image: example/db
    healthcheck:
      disable: ${OFF:-true}
  none:
    image: example/db
    healthcheck: { test: [NONE] }
