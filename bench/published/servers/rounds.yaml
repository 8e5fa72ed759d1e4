# The rounds that `bench servers speed` plays on each server. They have only moves that every one of them allows.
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
      - { delayMs: 1000, role: follower, move: leave, by: pause }
      - { delayMs: 3000, role: all, move: return }
      - { delayMs: 500, role: follower, move: restart, by: kill }
