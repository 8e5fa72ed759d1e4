/**
 * A small target for tests, and a registry module that workers can import. Clients add numbers to a notebook that the first
 * node stores on disk. Its flaw acknowledges before the sync, so a power cut loses numbers. With `sync: 'retried'`, it retries
 * a failed sync instead of crashing.
 *
 * The other nodes only forward requests, which is enough for partitions and kills to matter.
 */

import type { Nemesis } from '../../harness/core/faults/cluster.ts';
import { type once, repeat, stagger } from '../../harness/core/generators/generators.ts';
import { eachNode, untilOk } from '../../harness/core/generators/generators-by-thread.ts';
import { defineWorkload, milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { ClientFactory, Scenario } from '../../harness/core/model/target.ts';
import type { History, Json, VariantSettings } from '../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { defineFlaw, definePattern, defineTarget } from './define.ts';
import type { Flaw, Target } from './flaws.ts';

const node: NodeFactory = ({ self, nodes, disk, network, metrics, mark }, settings) => {
  const owner = nodes[0] as string;
  const waiting = new Map<number, (body: Json) => void>();
  let tickets = 0;
  const numbers = (): number[] => {
    const bytes = disk.read('notebook') ?? new Uint8Array();
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    return Array.from({ length: Math.floor(bytes.length / 4) }, (_, index) => view.getUint32(4 * index)).filter(
      (n) => n > 0,
    );
  };
  const sync = (done: () => void): void =>
    disk.sync('notebook', (error) => {
      if (error === undefined) done();
      else if (settings.sync === 'retried') sync(done);
      else throw error;
    });
  const keep = (body: { verb: string; value: number }, reply: (body: Json) => void): void => {
    if (settings.explodes === body.value) throw new Error('the notebook burst');
    if (body.verb === 'read') {
      reply({ numbers: numbers() });
      return;
    }
    const bytes = new Uint8Array(4);
    new DataView(bytes.buffer).setUint32(0, body.value);
    disk.append('notebook', bytes);
    metrics.add('numbers_total');
    const done = (): void => reply({ kept: body.value });
    if (settings.sync === false) done();
    else sync(done);
  };
  return {
    start() {
      // Drop the partial number that a torn write may have left.
      const length = disk.read('notebook')?.length;
      if (length !== undefined) mark('restarted');
      if (settings.sync === false) mark('hurried');
      if (length === undefined) {
        disk.append('notebook', new Uint8Array());
        disk.syncDirectory(() => {});
      } else {
        disk.truncate('notebook', length - (length % 4));
        // After a failed sync only what is written again becomes durable.
        disk.write('notebook', 0, disk.read('notebook') as Uint8Array);
        sync(() => {});
      }
    },
    onMessage(from, body) {
      const { type, ticket, content } = body as { type: string; ticket: number; content: Json };
      if (type === 'ask') {
        keep(content as { verb: string; value: number }, (answer) =>
          network.send(from, { type: 'answer', ticket, content: answer }),
        );
        return;
      }
      waiting.get(ticket)?.(content);
      waiting.delete(ticket);
    },
    onRequest(body, reply) {
      if (self === owner) {
        keep(body as { verb: string; value: number }, reply);
        return;
      }
      waiting.set(tickets, reply);
      network.send(owner, { type: 'ask', ticket: tickets++, content: body });
    },
    inspect: () => ({ leads: self === owner }),
  };
};

const client: ClientFactory = (connection) => ({
  invoke({ action, input, node: asked }, done) {
    connection.request(asked ?? connection.node, { verb: action, value: input }, milliseconds(200), (reply) => {
      if (reply.kind === 'refused') done({ type: 'fail', error: reply.reason });
      else if (reply.kind === 'lost') done({ type: 'info', error: reply.reason });
      else done({ type: 'ok', output: reply.body });
    });
  },
  close() {},
});

/** Every acknowledged number must be in the final read. */
export const nothingLost: Checker = {
  name: 'nothing-lost',
  check({ operations }: History) {
    const last = operations.findLast(({ action, completion }) => action === 'read' && completion.type === 'ok');
    if (last?.completion.type !== 'ok') return unknown(this.name, 'there was no last read');
    const { numbers } = last.completion.output as { numbers: number[] };
    const kept = operations.filter(({ action, completion }) => action === 'add' && completion.type === 'ok');
    const lost = kept.filter(({ input }) => !numbers.includes(input as number));
    if (lost.length === 0) return valid(this.name, `${kept.length} acknowledged, all there`);
    const because = `${lost.length} of ${kept.length} acknowledged numbers are gone`;
    return invalid(this.name, [{ name: 'lost-write', because, operations: lost.map(({ index }) => index) }], because);
  },
};

const adds = defineWorkload({
  name: 'adds',
  about: 'adds numbers to the notebook and reads it at the end',
  generator({ rate }) {
    const counting = (value: number): ReturnType<typeof once> => ({
      next: () => ({ kind: 'invoke', invocation: { action: 'add', input: value }, next: counting(value + 1) }),
    });
    return stagger(rate, counting(1));
  },
  final: () => eachNode(() => untilOk({ action: 'read', input: 0 }, { attempts: 5, pause: milliseconds(100) })),
  checkers: () => [nothingLost],
});

const idle = defineWorkload({
  name: 'idle',
  about: 'only reads',
  generator: ({ rate }) =>
    stagger(
      rate,
      repeat(() => ({ action: 'read', input: 0 })),
    ),
  checkers: () => [],
});

export const scenario: Scenario = {
  workload: 'adds',
  concurrency: 6,
  rate: 200,
  duration: seconds(4),
  settle: milliseconds(500),
  observeEvery: milliseconds(200),
  faults: [
    {
      nemesis: 'dark',
      first: [milliseconds(500), seconds(1)],
      lasts: [milliseconds(200), milliseconds(400)],
      gap: [milliseconds(300), milliseconds(900)],
    },
  ],
  checkers: [],
};

/** Its signal fires if numbers are missing at the end. */
const unsyncedFlaw = defineFlaw({
  name: 'unsynced',
  about: 'acknowledges before the sync',
  switches: { sync: false },
  expect: ['lost-write'],
  scenario,
  signal: {
    name: 'lost',
    quote: 'numbers go missing',
    fires: (history) =>
      nothingLost.check(history).valid === 'invalid'
        ? { at: history.endedAt, because: 'numbers are missing' }
        : undefined,
  },
});

/** A pattern with the given flaws. */
export const patternOf = (name: string, ...flaws: readonly Flaw[]) =>
  definePattern({
    id: `notebook/${name}`,
    title: name,
    card: { section: 'none', symptoms: 'Numbers go missing.' },
    worlds: ['sim'],
    flaws,
  });

const changed = (name: string, change: Partial<Flaw>): Flaw => ({ ...(unsyncedFlaw as Flaw), name, ...change });
const { signal: _, ...withoutSignal } = unsyncedFlaw as Flaw;

/** Fails the buggy variant if faults come early and often, which few seeds produce. */
const rareFailure: Checker = {
  name: 'rareFailure',
  check({ header: { label: variant, schedule } }) {
    const [first] = schedule;
    const because = `${schedule.length} faults, the first after ${(first?.at ?? 0) / 1e9} s`;
    return variant === 'buggy' && schedule.length > 4 && (first?.at ?? 0) < milliseconds(530)
      ? invalid('rareFailure', [{ name: 'worn-out', because, operations: [] }], because)
      : valid('rareFailure', because);
  },
};

/** One pattern for each status, and one whose flaw rarely shows. */
export const patterns = [
  patternOf('reproduced', unsyncedFlaw),
  patternOf('harmless', changed('harmless', { switches: { colour: 'red' } })),
  patternOf('other-anomaly', changed('other-anomaly', { expect: ['split-brain'] })),
  patternOf('silent', changed('silent', { signal: { name: 's', quote: 'q', fires: () => undefined } })),
  patternOf(
    'alarmist',
    changed('alarmist', { signal: { name: 's', quote: 'q', fires: () => ({ at: 0, because: 'always' }) } }),
  ),
  patternOf('regressed', {
    ...withoutSignal,
    name: 'regressed',
    scenario: { ...scenario, settings: { sync: false } },
  }),
  patternOf('no-opinion', {
    ...withoutSignal,
    name: 'no-opinion',
    scenario: {
      ...scenario,
      checkers: [
        {
          name: 'throws',
          check: ({ header }) => {
            if (header.label === 'fixed') throw new Error('not today');
            return valid('throws', 'fine');
          },
        },
      ],
    },
  }),
  patternOf('crashed', {
    ...withoutSignal,
    name: 'crashed',
    scenario: {
      ...scenario,
      faults: [{ nemesis: 'dark', options: { node: 'n9' }, first: [1, 2], lasts: [1, 2] }],
    },
  }),
  patternOf('seldom', {
    ...withoutSignal,
    name: 'seldom',
    switches: { colour: 'red' },
    expect: ['worn-out'],
    scenario: { ...scenario, workload: 'idle', rate: 10, checkers: [rareFailure] },
  }),
] as const;

const reference: VariantSettings = { sync: true };

export const notebook: Target = defineTarget({
  name: 'notebook',
  kind: 'mechanism',
  worlds: ['sim'],
  roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, 'replica'])),
  defaultNodes: 3,
  reference,
  node,
  clients: { adds: client, idle: client },
  leads: (state) => ((state as { leads: boolean }).leads ? { term: 1 } : undefined),
  patterns,
});

export const targets = { notebook };
export const workloads = { adds, idle };

/** Cuts the power of the first node, or of the given one. */
const dark: Nemesis = {
  name: 'dark',
  about: 'cuts the power of one node',
  needs: ['power'],
  async inject({ cluster, record, inflict }, { node = cluster.nodes[0] }) {
    if (!cluster.nodes.includes(node as string)) {
      throw new HarnessError({ code: 'bad-usage', message: `There is no node ${node}.`, hint: 'Name another.' });
    }
    record([node as string], `${node} is dark`);
    await inflict(cluster.inject({ kind: 'power', nodes: [node as string] }));
    return undefined;
  },
};

export const nemeses: Readonly<Record<string, Nemesis>> = { dark };
