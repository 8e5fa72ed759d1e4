/** One shard fails, and the others are still asked. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';
import { limit } from '../parts/limits.ts';
import { counted } from '../parts/rows/rows.ts';
import { waitsOf } from '../parts/rows/waits.ts';
import { ofHealthyShards } from './checkers.ts';
import type { Promises } from './options.ts';
import { keysOn, needsTwoShards, scenario, twoOf } from './shards.ts';

const failsFor = ({ othersServeWithin = 0 }: Promises): Nanos => Math.max(seconds(4), 3 * othersServeWithin);

export const shardFails = scenario({
  name: 'shard-fails',
  about:
    'One shard hangs while up to 128 requests wait for it, and then crashes. The keys of all shards get writes meanwhile.',
  needs: [needsTwoShards],
  nemeses: ['pause', 'crash'],
  duration: (promises) => 2 * failsFor(promises) + seconds(3),
  checkers: ({ othersServeWithin }) => [
    limit({
      promise: 'othersServeWithin',
      atMost: othersServeWithin,
      unit: 'time',
      anomaly: 'spread-failure',
      measure: (history) => waitsOf(ofHealthyShards(history), 'while another shard was down'),
    }),
  ],
  async steps(shards, owners) {
    const { promises, clientNodes, random, every } = shards;
    const [one, other] = twoOf(shards, owners);
    const target = clientNodes.includes(one) ? other : one;
    const node = random.pick(clientNodes.filter((router) => router !== target));
    const own = keysOn(owners, target);
    const others = [...owners.keys()].filter((key) => !own.includes(key));
    const read = () => shards.send({ action: 'read', key: random.pick(own), input: null, node });
    const crashes = promises.survives !== 'nothing';
    const since = shards.now();
    for (const isCrash of crashes ? [false, true] : [false]) {
      const fault = await (isCrash ? shards.crash(target) : shards.inject('pause', { target }));
      const stops = [
        shards.load(milliseconds(100), () => random.pick(others), [node]),
        every(milliseconds(isCrash ? 100 : 15), 128, read),
        // The other half keeps its old values, which must outlast the crash.
        every(milliseconds(300), 8, () => shards.change(node, random.pick(own.filter((_, at) => at % 2 === 0)))),
      ];
      await shards.sleep(failsFor(promises));
      await Promise.all([...stops.map((stop) => stop()), fault.heal()]);
      for (const key of own) await shards.ask('read', key);
    }
    const writes = shards
      .soFar()
      .operations.filter(
        ({ action, key = '', calledAt }) => action === 'write' && calledAt > since && others.includes(key),
      );
    return `${target} hung${crashes ? ' and later crashed' : ''}, while ${node} got requests for it and ${counted(writes.length, 'write')} for other shards`;
  },
});
