# The rounds that `bench servers speed` plays on each server. Every one of them must allow these moves, and pass.
rounds:
  - rate: 150
    steps:
      - { delayMs: 1000, role: all, move: silence }
  - rate: 30
    steps:
      - { delayMs: 1000, role: leader, move: restart, by: kill }
      - { delayMs: 2000, role: all, move: silence }
  - rate: 30
    steps:
      - { delayMs: 1000, role: leader, move: leave, by: partition }
      - { delayMs: 6000, role: all, move: return }
  - rate: 9
    steps:
      - { delayMs: 500, role: follower, move: restart, by: kill }
      - { delayMs: 1000, role: follower, move: leave, by: pause }
      - { delayMs: 3000, role: all, move: return }
