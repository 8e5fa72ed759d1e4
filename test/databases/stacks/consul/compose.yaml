# One agent with the command of its image, which is that for development.
services:
  consul1:
    image: consul:1.7.3
    volumes: [consul1:/consul/data]

volumes:
  consul1:
