import { expect, test } from 'vitest';
import type { Membership, Reply } from '../model/target.ts';
import type { Json, NodeId } from '../model/types.ts';
import { createAdministration } from './membership.ts';

/** Three nodes that all know the same members, `n3` a spare; the test says what becomes of each request. */
function cluster(answer: (turn: number, perform: () => void) => Reply) {
  const nodes = ['n1', 'n2', 'n3'];
  let members = ['n1', 'n2'];
  let version = 0;
  const asked: string[] = [];
  const state = { silent: [] as NodeId[], leads: { n1: 1 } as Record<NodeId, number> };
  const membership: Membership = {
    first: () => ['n1', 'n2'],
    request: (move, node) => [move, node],
    answer: (body) => ({ done: body === true, because: String(body) }),
    shown: (shown) => shown as unknown as ReturnType<Membership['shown']>,
  };
  const administration = createAdministration({
    ...{ membership, nodes, variant: {}, closed: () => false },
    sleep: () => Promise.resolve(),
    async inspect(node) {
      if (state.silent.includes(node)) return undefined;
      const term = state.leads[node];
      return { state: { members, version }, metrics: {}, ...(term === undefined ? {} : { leads: { term } }) };
    },
    async ask(node, body: Json) {
      const [move, moved] = body as [string, NodeId];
      asked.push(`${node}: ${move} ${moved}`);
      return answer(asked.length, () => {
        members = nodes.filter((one) => (one === moved ? move === 'join' : members.includes(one)));
        version++;
      });
    },
  });
  return { administration, asked, state, members: () => members };
}

const done: Reply = { kind: 'answer', body: true };
const lost: Reply = { kind: 'lost', reason: 'timeout' };
/** Gives up when it is asked for the so-manieth time. */
const after = (turns: number) => () => turns-- === 0;

test('a node that joins is a member until it is healed, and says by whom it was believed', async () => {
  const { administration, members } = cluster((_, perform) => {
    perform();
    return done;
  });
  const joined = await administration.move('n3', 'join', () => false);
  expect(joined.evidence).toEqual({
    took: true,
    how: 'n1 let n3 join, and n1 n2 n3 say that the members are n1 n2 n3',
  });
  expect([administration.members(), administration.settled()]).toEqual([
    ['n1', 'n2', 'n3'],
    ['n1', 'n2'],
  ]);
  expect(await joined.heal()).toMatchObject({ took: true });
  expect(members()).toEqual(['n1', 'n2']);
  expect([administration.members(), administration.settled()]).toEqual([
    ['n1', 'n2'],
    ['n1', 'n2', 'n3'],
  ]);
});

test('whoever was asked for in vain is brought back: the cluster may have done it and its answer was lost', async () => {
  const { administration, members } = cluster((turn, perform) => {
    perform();
    return turn === 1 ? lost : done;
  });
  const joined = await administration.move('n3', 'join', after(1));
  expect(joined.evidence).toEqual({ took: false, how: 'n3 could not join: n1 said: timeout' });
  expect(members()).toEqual(['n1', 'n2', 'n3']);
  expect(administration.settled()).toEqual(['n1', 'n2']);
  await joined.heal();
  expect(members()).toEqual(['n1', 'n2']);
});

test("a leader's word is not enough where no quorum of the members says the same", async () => {
  const { administration, state } = cluster((_, perform) => {
    perform();
    state.silent = ['n2', 'n3'];
    return done;
  });
  const { evidence } = await administration.move('n3', 'join', after(3));
  expect(evidence).toEqual({ took: false, how: 'n3 could not join: no quorum of the members said so' });
});

test('nobody is asked who leads an older term than the last one that was asked', async () => {
  const { administration, asked, state } = cluster(() => lost);
  state.leads = { n1: 1, n2: 2 };
  await administration.move('n3', 'join', after(1));
  state.leads = { n1: 1 };
  const { evidence } = await administration.move('n3', 'join', after(2));
  expect(evidence.how).toBe('n3 could not join: nobody led');
  expect(asked).toEqual(['n2: join n3']);
});
