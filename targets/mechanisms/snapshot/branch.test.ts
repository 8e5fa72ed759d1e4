import { expect, test } from 'vitest';
import type { Json } from '../../../harness/core/model/types.ts';
import { createRandom } from '../../../harness/core/util/random.ts';
import { type Balances, createBranch } from './branch.ts';
import type { State } from './saved-state.ts';

const nodes = ['b1', 'b2', 'b3'];

function memory(): State & { readonly values: Map<string, Json> } {
  const values = new Map<string, Json>();
  return {
    values,
    get: (name) => values.get(name),
    set: (name, value) => void (value === undefined ? values.delete(name) : values.set(name, value)),
    names: () => values.keys(),
  };
}

test('a snapshot that is taken while money moves has all of it, and leaves nothing behind', () => {
  const random = createRandom(11);
  const states = nodes.map(memory);
  const options = { nodes, accounts: 7, balance: 100, recordsQueues: true };
  const branches = nodes.map((self, index) => createBranch(states[index] as State, { self, ...options }));
  const taken: Balances[] = [];
  const keep = (done: ReturnType<(typeof branches)[0]['perform']>) => void (done && taken.push(done.balances));

  /** The first that stands in a queue arrives; the queues take turns by chance. */
  const deliver = (): boolean => {
    const ways = branches.flatMap((from, sender) =>
      branches.flatMap((to, receiver) => {
        const { first, entries } = from.queued(nodes[receiver] as string);
        const [entry] = entries;
        return entry === undefined ? [] : [{ from, to, sender, receiver, first, entry }];
      }),
    );
    if (ways.length === 0) return false;
    const { from, to, sender, receiver, first, entry } = random.pick(ways);
    keep(to.perform({ do: 'hear', from: nodes[sender] as string, number: first, entry }));
    from.acknowledged(nodes[receiver] as string, first);
    return true;
  };

  let asked = 0;
  for (let step = 0; step < 3000; step++) {
    if (random.chance(0.5)) deliver();
    else if (random.chance(0.1)) keep(random.pick(branches).perform({ do: 'snapshot', id: `${++asked}` }));
    else {
      const from = random.int(0, 6);
      const command = { from: `a${from}`, to: `a${(from + random.int(1, 6)) % 7}`, amount: random.int(1, 9) };
      branches[from % nodes.length]?.perform({ do: 'transfer', ...command });
    }
  }
  while (deliver());
  expect(taken).toHaveLength(asked);
  for (const balances of taken) expect(Object.values(balances).reduce((sum, one) => sum + one)).toBe(700);
  const left = states.flatMap(({ values }) => [...values.keys()]).filter((name) => /^(recording|shares)/.test(name));
  expect(left).toEqual([]);
});
