/** Nodes that stand still in the middle of a handler: what they see of it, and what others do. */
import { expect, test } from 'vitest';
import type { HistoryLine } from '../core/history/history.ts';
import type { NodeFactory } from '../core/model/node.ts';
import { type NodeEvent, stallNote } from '../core/model/types.ts';
import { createToyWorld } from './toy.fixture.ts';

const ms = 1_000_000;

/** Answers with the times of two looks at its clock, and tells the next node between them. */
const watcher: NodeFactory = ({ clock, network, nodes, note, self }) => ({
  start() {},
  onMessage() {
    note('told', null);
  },
  onRequest(_body, reply) {
    const first = clock.monotonic();
    const second = clock.monotonic();
    network.send(nodes.find((node) => node !== self) ?? self, { first, second });
    reply({ first, second });
  },
  inspect: () => ({ leads: false }),
});

const eventsIn = (lines: readonly string[]): NodeEvent[] =>
  lines.map((line) => JSON.parse(line) as HistoryLine).flatMap((line) => (line.t === 'event' ? [line] : []));

async function ask(seed: number, node = watcher) {
  const { world, lines, ask: send, pass } = createToyWorld({ seed, node, stalls: true });
  await pass(10 * ms);
  const asked: { from: number; to: number; passed: number }[] = [];
  for (let turn = 0; turn < 200; turn++) {
    const from = world.now();
    const { body } = (await send('n1', null)) as { body: { first: number; second: number } };
    asked.push({ from, to: world.now(), passed: body.second - body.first });
    await world.cluster.inspect('n1');
    await pass(5 * ms);
  }
  return { asked, events: eventsIn(lines), hash: world.hash() };
}

test('time passes between two looks at the clock, in some of the runs, and the answer comes that much later', async () => {
  const runs = await Promise.all(Array.from({ length: 8 }, (_, seed) => ask(seed)));
  const stalled = runs.filter(({ events }) => events.some(({ name }) => name === stallNote));
  expect(stalled.length).toBeGreaterThan(0);
  expect(stalled.length).toBeLessThan(runs.length);
  const all = runs.flatMap(({ asked }) => asked);
  expect(all.filter(({ passed }) => passed > ms).length).toBeGreaterThan(2);
  for (const { from, to, passed } of all) expect(to - from).toBeGreaterThanOrEqual(passed);
});

test('whoever dies meanwhile has neither answered nor sent anything', async () => {
  for (let seed = 0; ; seed++) {
    const { world, lines, pass } = createToyWorld({ seed, node: watcher, stalls: true });
    await pass(10 * ms);
    const { length } = lines;
    let reply: unknown;
    world.connection(1, 'n1').request('n1', null, 1000 * ms, (got) => {
      reply = got;
    });
    await pass(2 * ms);
    const stood = eventsIn(lines.slice(length)).find(({ name }) => name === stallNote);
    if (stood === undefined || (stood.data as { ms: number }).ms < 5) continue;
    const killed = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    await pass(50 * ms);
    expect(reply).toEqual({ kind: 'lost', reason: 'reset' });
    expect(eventsIn(lines).filter(({ name }) => name === 'told')).toEqual([]);
    expect(await killed.heal()).toMatchObject({ took: true });
    return;
  }
});

test('without stalls a handler takes no time', async () => {
  const { ask: send, pass, lines } = createToyWorld({ node: watcher });
  await pass(10 * ms);
  for (let turn = 0; turn < 50; turn++) {
    const { body } = (await send('n1', null)) as { body: { first: number; second: number } };
    expect(body.second).toBe(body.first);
    await pass(100 * ms);
  }
  expect(eventsIn(lines).filter(({ name }) => name === stallNote)).toEqual([]);
});

test('a node that looks at its clock to show itself takes the same course', async () => {
  const curious: NodeFactory = (environment, settings) => ({
    ...watcher(environment, settings),
    inspect: () => ({ leads: environment.clock.monotonic() > 0 }),
  });
  for (let seed = 0; seed < 4; seed++) expect((await ask(seed, curious)).hash).toBe((await ask(seed)).hash);
});
