/** Stalls in the middle of a handler, as the node and its peers see them. */
import { expect, test } from 'vitest';
import type { HistoryLine } from '../../core/history/history.ts';
import type { NodeFactory } from '../../core/model/node.ts';
import { type NodeEvent, stallNote } from '../../core/model/types.ts';
import { createToyWorld } from './toy.fixture.ts';

const ms = 1_000_000;

/** Reads its clock twice, and sends both times to a peer and to the client. */
const clockReader: NodeFactory = ({ clock, network, nodes, note, self }) => ({
  start() {},
  onMessage() {
    note('received', null);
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

async function ask(seed: number, node = clockReader) {
  const { world, lines, ask: send, pass } = createToyWorld({ seed, node, stalls: true });
  await pass(10 * ms);
  const requests: { from: number; to: number; passed: number }[] = [];
  for (let turn = 0; turn < 200; turn++) {
    const from = world.now();
    const { body } = (await send('n1', null)) as { body: { first: number; second: number } };
    requests.push({ from, to: world.now(), passed: body.second - body.first });
    await world.cluster.inspect('n1');
    await pass(5 * ms);
  }
  return { requests, events: eventsIn(lines), hash: world.hash() };
}

test('in some runs, time passes between two clock reads and the reply is delayed accordingly', async () => {
  const runs = await Promise.all(Array.from({ length: 8 }, (_, seed) => ask(seed)));
  const stalled = runs.filter(({ events }) => events.some(({ name }) => name === stallNote));
  expect(stalled.length).toBeGreaterThan(0);
  expect(stalled.length).toBeLessThan(runs.length);
  const all = runs.flatMap(({ requests }) => requests);
  expect(all.filter(({ passed }) => passed > ms).length).toBeGreaterThan(2);
  for (const { from, to, passed } of all) expect(to - from).toBeGreaterThanOrEqual(passed);
});

test('a process that dies during a stall sends no reply and no message', async () => {
  for (let seed = 0; ; seed++) {
    const { world, lines, pass } = createToyWorld({ seed, node: clockReader, stalls: true });
    await pass(10 * ms);
    const { length } = lines;
    let reply: unknown;
    world.connection(1, 'n1').request('n1', null, 1000 * ms, (got) => {
      reply = got;
    });
    await pass(2 * ms);
    const stall = eventsIn(lines.slice(length)).find(({ name }) => name === stallNote);
    if (stall === undefined || (stall.data as { ms: number }).ms < 5) continue;
    const killed = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    await pass(50 * ms);
    expect(reply).toEqual({ kind: 'lost', reason: 'reset' });
    expect(eventsIn(lines).filter(({ name }) => name === 'received')).toEqual([]);
    expect(await killed.heal()).toMatchObject({ took: true });
    return;
  }
});

test('without stalls a handler takes no time', async () => {
  const { ask: send, pass, lines } = createToyWorld({ node: clockReader });
  await pass(10 * ms);
  for (let turn = 0; turn < 50; turn++) {
    const { body } = (await send('n1', null)) as { body: { first: number; second: number } };
    expect(body.second).toBe(body.first);
    await pass(100 * ms);
  }
  expect(eventsIn(lines).filter(({ name }) => name === stallNote)).toEqual([]);
});

test('reading the clock in inspect does not change the run', async () => {
  const readsClockInInspect: NodeFactory = (environment, settings) => ({
    ...clockReader(environment, settings),
    inspect: () => ({ leads: environment.clock.monotonic() > 0 }),
  });
  for (let seed = 0; seed < 4; seed++) expect((await ask(seed, readsClockInInspect)).hash).toBe((await ask(seed)).hash);
});
