import { expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import type { Round } from '#harness/core/search/round';
import { Tally } from '../coverage.ts';
import { after } from '../draw/swarm.ts';
import { playRound } from './round.ts';
import type { PlayState } from './state.ts';

const requestAfterOneSecond = { stream: 0, ...after(1000, 'all', { do: 'send', what: 'requests', count: 1 }) };
const round: Round = {
  kind: 'requests',
  stream: 0,
  rate: 0,
  steps: Array(5).fill(requestAfterOneSecond),
  ending: 'read',
};

it.each([
  [undefined, 5],
  [seconds(2.5), 3],
  [0, 1],
])('with the deadline %s, a round makes %i of its five moves, and then reads the data', async (deadline, moves) => {
  let time = 0;
  const calls: string[] = [];
  const search = {
    cluster: { nodes: ['n1'] },
    clientNodes: ['n1'],
    generation: { operate: async () => void calls.push('request'), verify: async () => calls.push('read') },
    leaders: { among() {}, takeSecondClaim() {} },
    tally: new Tally(),
    onceRemoved: new Set(),
    now: () => time,
    note() {},
    soFar: () => ({ header: {} }),
    async sleep(duration: number) {
      time += duration;
    },
  };
  await playRound(search as unknown as PlayState, round, deadline);
  expect(calls).toEqual([...Array(moves).fill('request'), 'read']);
});
