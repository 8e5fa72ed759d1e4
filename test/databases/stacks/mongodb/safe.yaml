services:
  setup:
    environment:
      CONCERN: majority
