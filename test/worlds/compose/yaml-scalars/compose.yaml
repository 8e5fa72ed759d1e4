services:
  node:
    image: example/node
    environment:
      BEYOND_DOUBLES: 9007199254740993
      LARGEST_UNSIGNED: 18446744073709551615
      OCTAL: 010
      NOT_OCTAL: 089
      HEX: 0x1F
      GROUPED: 1_000
      VERSION: 1.10
      EXPONENT: 1e3
      MILLION: 1000000.0
      WORD: yes
      BOOLEAN: True
      CLOCK: 22:22
      DATE: 2024-02-29
      TAGGED: !!str 010
      EMPTY: ""
      ABSENT: ~
