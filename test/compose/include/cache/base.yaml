services:
  cache: { build: {} }
