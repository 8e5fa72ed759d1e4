/** Covers what the references lack: a stub as the sink, an outbox, the hooks, and unmodified programs in the simulator. */
import { describe, expect, it } from 'vitest';
import {
  type Contract,
  type ContractCall,
  type EventsOptions,
  events,
  type StreamOptions,
  stream,
} from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { problemsIn } from './simulated.ts';

function service(contract: Contract, roles: readonly string[], BUG = 'none') {
  const entry = new URL('./pipeline.mjs', import.meta.url);
  return defineService({
    name: 'shop',
    programs: Object.fromEntries(roles.map((ROLE) => [ROLE, { entry, ports: [8080], environment: { ROLE, BUG } }])),
    clientNodes: roles.slice(0, 1),
    stubs: { mail: { as: 'sink', idempotencyKey: 'Idempotency-Key' } },
    implements: contract,
  });
}

describe('events', () => {
  const roles = ['api', 'broker', 'worker', 'unrelated'];
  const weak = {
    consumers: ['worker'],
    dependency: 'mail',
    delivery: 'at-most-once',
    deliversWithin: '6s',
    survives: 'kill',
    ordered: true,
    client: { publish: ({ input, post }) => post('/append', { id: input }) },
  } satisfies EventsOptions;
  const strong: EventsOptions = {
    ...weak,
    delivery: 'exactly-once',
    skipsPoison: true,
    client: { ...weak.client, committed: ({ post }) => post('/read', { from: 0 }) },
    hooks: { replay: ({ at }) => at('worker').post('/replay', {}) },
  };

  it.each<[string, EventsOptions]>([
    ['none', strong],
    ['commits-first', weak],
    ['no-key', { ...weak, delivery: 'at-least-once' }],
  ])('passes what the design %s can promise', async (design, options) => {
    expect(await problemsIn(service(events(options), roles, design))).toEqual([]);
  });

  it.each([
    ['commits-first', 'consumer-killed', 'lost-event'],
    ['swallows-errors', 'handler-fails', 'lost-event'],
    ['swallows-timeouts', 'handler-fails', 'lost-event'],
    ['swallows-disconnects', 'handler-fails', 'lost-event'],
    ['retries-poison', 'handler-fails', 'lost-event'],
    ['gives-up', 'handler-keeps-failing', 'lost-event'],
    ['waits-for-news', 'silence-after-kill', 'lost-event'],
    ['stops-reconnecting', 'backend-killed', 'lost-event'],
    ['stops-reconnecting', 'generated', 'lost-event'],
    ['dual-write', 'broker-down', 'lost-event'],
    ['replay-in-memory', 'replay-interrupted', 'lost-event'],
    ['no-key', 'acknowledgement-lost', 'duplicate-effect'],
    ['parallel', 'event-delayed', 'reordered-events'],
  ])('finds %s in %s', async (bug, scenario, anomaly) => {
    expect(await problemsIn(service(events(strong), roles, bug), scenario)).toEqual([`${scenario}: ${anomaly}`]);
  });

  it.each([1, 2].flatMap((call) => ['throws', 'hangs'].map((how) => ({ call, how }))))(
    'is inconclusive if call $call of the hook $how',
    async ({ call, how }) => {
      let calls = 0;
      const replay = async ({ at }: ContractCall) => {
        if (++calls < call) return at('worker').post('/replay', {});
        return how === 'throws' ? Promise.reject(new Error('no such group')) : new Promise(() => {});
      };
      const contract = events({ ...strong, hooks: { replay }, hookTimeout: '2s' });
      expect(await problemsIn(service(contract, roles), 'replay-interrupted')).toEqual([
        expect.stringContaining('the situation did not arise'),
      ]);
    },
  );
});

describe('stream', () => {
  const roles = ['broker', 'job', 'unrelated'];
  const options: StreamOptions = {
    processors: ['job'],
    window: '1m',
    lateness: '0s',
    correctsResults: true,
    delivery: 'exactly-once',
    emitsWithin: '1s',
    survives: 'kill',
    client: {
      emit: ({ key, input, post }) => post('/append', { key, ...input }),
      results: ({ at }) => at('job').post('/sums', {}),
    },
    hooks: { checkpoint: ({ at }) => at('job').post('/checkpoint', {}) },
  };

  it('passes a job that updates its results with each event', async () => {
    expect(await problemsIn(service(stream(options), roles))).toEqual([]);
  });

  it.each([
    ['exactly-once', ['checkpoint-interrupted: lost-events']],
    ['at-most-once', []],
  ] as const)('holds a checkpoint in two writes against %s', async (delivery, problems) => {
    expect(
      await problemsIn(service(stream({ ...options, delivery }), roles, 'two-writes'), 'checkpoint-interrupted'),
    ).toEqual(problems);
  });

  it('refuses a wrong window length', async () => {
    await expect(problemsIn(service(stream({ ...options, window: '10s' }), roles))).rejects.toThrow(
      'the first event belongs to',
    );
  });
});
