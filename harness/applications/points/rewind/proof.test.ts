import { expect, test } from 'vitest';
import type { Json, Operation } from '#harness/core/model/types';
import { changing } from '../check/execution.fixture.ts';
import type { Snapshot, View } from '../model.ts';
import { staleRead } from './proof.ts';

const operation = { action: 'poll.show', completion: { type: 'ok', output: null } } as Operation;
const showing = (page: Json): View => new Map([['poll.show', { operation, outputs: [page] }]]);

test.each([
  [0, undefined],
  [1, 'poll.show'],
])(
  'with %i votes after the rewind, and a token that changes each second, the stale read is %s',
  async (votes, stale) => {
    const views = [[showing({ votes: 0, token: 't0' }), showing({ votes: 1, token: 't1' })]] as const;
    const snapshot: Snapshot = { checkpoint: 'at once', stores: [], providers: [], views, answered: [] };
    let now = 1e9;
    async function sleep(duration: number) {
      now += duration;
    }
    const flows = {
      view: async () => showing({ votes, token: `t${Math.floor(now / 1e9)}` }),
      executor: { controls: { sleep } },
    };
    const done = { ...changing({}), operations: [operation], snapshots: [snapshot] };
    expect(await staleRead(flows as never, {} as never, done)).toBe(stale);
  },
);
