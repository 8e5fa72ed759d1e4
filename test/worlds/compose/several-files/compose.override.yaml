services:
  unused: { image: example/unused }
