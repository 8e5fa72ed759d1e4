x-site: &site
  image: pitchpole-test/wagtail
  volumes: ["./cms.py:/srv/cms.py:ro", "site:/site"]
  working_dir: /site
services:
  web:
    <<: *site
    command: python3 /srv/cms.py serve
    ports: ["8000"]
    depends_on:
      prepare: { condition: service_completed_successfully }
  prepare:
    <<: *site
    command: sh -c "wagtail start mysite . && python3 /srv/cms.py prepare"
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
volumes: { site: {} }
