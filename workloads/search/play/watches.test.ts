import { expect, it } from 'vitest';
import { createRandom } from '#harness/core/util/random';
import { Tally } from '../coverage.ts';
import type { PlayState } from './state.ts';
import { Watchers } from './watches.ts';

it('moves one watcher to a node that is away, and resumes after its last event', async () => {
  const opened: string[] = [];
  const search = {
    generation: { reactsWithin: 1000, watches: { nodes: ['n1', 'n2'] } },
    tally: new Tally(),
    // Only the wait for the last events ends, so each watch stays open until it is closed.
    sleep: (time: number) => new Promise((resolve) => time === 100 && resolve(undefined)),
    async send({ node, input, until }: { node: string; input: number | null; until: Promise<void> }) {
      opened.push(`${node} from ${input}`);
      await until;
      return { action: 'watch', completion: { type: 'ok', output: [{ key: 'k', value: 1, version: 7 }] } };
    },
  } as unknown as PlayState;
  const watchers = new Watchers();
  const end = watchers.start(search, ['n1'], createRandom(1));
  await watchers.moveTo(search, ['n2']);
  await expect.poll(() => opened).toEqual(['n1 from null', 'n1 from null', 'n2 from 8']);
  await end();
});
