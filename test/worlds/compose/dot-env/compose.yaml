services:
  list:
    image: example/node
    environment: [URL, PASSWORD, QUOTED, LITERAL, SHADOWED, NOT_SET, "WITH_EQUALS=a=b"]
  mapping:
    image: example/node
    environment: { URL: null, NOT_SET: null }
