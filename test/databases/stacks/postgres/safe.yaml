services:
  primary:
    command: [postgres, -c, "synchronous_standby_names=ANY 1 (*)"]
    environment:
      # For the entry point, which creates the database before there is a standby.
      PGOPTIONS: -c synchronous_commit=local
