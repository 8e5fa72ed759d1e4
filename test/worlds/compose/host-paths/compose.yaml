services:
  db:
    image: example/db
    volumes:
      - ~/pitchpole-fixture:/home-folder:ro
      - ../minimal/:/sibling:ro,rslave
      - /pitchpole-fixture/absolute/:/absolute:ro,cached
      - { type: bind, source: ./absent, target: /absent, read_only: true, bind: { create_host_path: false } }
