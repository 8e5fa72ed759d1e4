services:
  fraction: { image: example/node, mem_limit: 1.5g }
  number: { image: example/node, mem_limit: 268435456 }
  suffix: { image: example/node, mem_limit: 300MB }
  binary: { image: example/node, mem_limit: 64 MiB }
  unlimited: { image: example/node, mem_limit: 0 }
