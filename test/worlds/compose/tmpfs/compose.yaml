services:
  one: { image: example/node, tmpfs: /run }
  several:
    image: example/node
    tmpfs: [/run, "/tmp:size=64m,mode=1777"]
    volumes:
      - { type: tmpfs, target: /scratch, tmpfs: { size: 16m, mode: 0o1777 } }
      - { type: tmpfs, target: /cache }
