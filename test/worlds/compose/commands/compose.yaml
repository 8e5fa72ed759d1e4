services:
  words:
    image: example/node
    command: serve --greeting "good \"day\"" --price $$5 'a\b' a\ b "" --id=$$(hostname -s)
  folded:
    image: example/node
    entrypoint: >
      sh -c "prepare &&
      exec serve"
  list: { image: example/node, entrypoint: [/start], command: ["two words", ""] }
  empty: { image: example/node, entrypoint: "", command: [] }
  inherited: { image: example/node, command: null }
