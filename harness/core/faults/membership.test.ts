import { expect, test } from 'vitest';
import type { Membership, Reply } from '../model/target.ts';
import type { Json, NodeId } from '../model/types.ts';
import { createAdministration } from './membership.ts';

/** Three nodes that agree on the membership, with `n3` as a spare. `answer` decides the outcome of each request. */
function cluster(answer: (turn: number, perform: () => void) => Reply) {
  const nodes = ['n1', 'n2', 'n3'];
  let members = ['n1', 'n2'];
  let version = 0;
  const requests: string[] = [];
  const state = { unresponsive: [] as NodeId[], leads: { n1: 1 } as Record<NodeId, number> };
  const membership: Membership = {
    first: () => ['n1', 'n2'],
    request: (move, node) => [move, node],
    answer: (body) => ({ done: body === true, because: String(body) }),
    shown: (shown) => shown as unknown as ReturnType<Membership['shown']>,
  };
  const administration = createAdministration({
    membership,
    nodes,
    variant: {},
    closed: () => false,
    sleep: () => Promise.resolve(),
    async inspect(node) {
      if (state.unresponsive.includes(node)) return undefined;
      const term = state.leads[node];
      return { state: { members, version }, metrics: {}, ...(term === undefined ? {} : { leads: { term } }) };
    },
    async ask(node, body: Json) {
      const [move, moved] = body as [string, NodeId];
      requests.push(`${node}: ${move} ${moved}`);
      return answer(requests.length, () => {
        members = nodes.filter((other) => (other === moved ? move === 'join' : members.includes(other)));
        version++;
      });
    },
  });
  return { administration, requests, state, members: () => members };
}

const done: Reply = { kind: 'answer', body: true };
const lost: Reply = { kind: 'lost', reason: 'timeout' };
/** A `givenUp` callback that allows `turns` attempts. */
const after = (turns: number) => () => turns-- === 0;

test('a node that joins is a member until healed, and the evidence names the quorum', async () => {
  const { administration, members } = cluster((_, perform) => {
    perform();
    return done;
  });
  const joined = await administration.move('n3', 'join', () => false);
  expect(joined.evidence).toEqual({
    took: true,
    how: 'n1 let n3 join, confirmed by n1 n2 n3 (members: n1 n2 n3)',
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

test('healing reverts a request whose reply was lost, because it may have taken effect', async () => {
  const { administration, members } = cluster((turn, perform) => {
    perform();
    return turn === 1 ? lost : done;
  });
  const joined = await administration.move('n3', 'join', after(1));
  expect(joined.evidence).toEqual({ took: false, how: 'n3 could not join: request to n1 failed: timeout' });
  expect(members()).toEqual(['n1', 'n2', 'n3']);
  expect(administration.settled()).toEqual(['n1', 'n2']);
  await joined.heal();
  expect(members()).toEqual(['n1', 'n2']);
});

test('a change that the leader acknowledges also needs confirmation by a quorum', async () => {
  const { administration, state } = cluster((_, perform) => {
    perform();
    state.unresponsive = ['n2', 'n3'];
    return done;
  });
  const { evidence } = await administration.move('n3', 'join', after(3));
  expect(evidence).toEqual({ took: false, how: 'n3 could not join: not confirmed by a quorum' });
});

test('ignores a leader whose term is older than the last one contacted', async () => {
  const { administration, requests, state } = cluster(() => lost);
  state.leads = { n1: 1, n2: 2 };
  await administration.move('n3', 'join', after(1));
  state.leads = { n1: 1 };
  const { evidence } = await administration.move('n3', 'join', after(2));
  expect(evidence.how).toBe('n3 could not join: no leader found');
  expect(requests).toEqual(['n2: join n3']);
});
