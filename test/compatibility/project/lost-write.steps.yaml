# Play these steps on many seeds with `npx pitchpole run <this file>`.

test: unsynced/generated
seed: 15
rounds:
  - kind: absences with many writes
    rate: 0
    ending: read
    stream: 149873800
    steps:
      - { role: leader, move: restart, by: power, stream: 109995663 }
