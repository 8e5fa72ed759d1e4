name: overridden
services:
  node:
    build: .
    environment: { PROJECT: $COMPOSE_PROJECT_NAME }
