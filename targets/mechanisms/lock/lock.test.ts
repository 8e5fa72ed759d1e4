import { describe, expect, test } from 'vitest';
import type { Fault, Json } from '#harness/core/model/types';
import { runOnce } from '#harness/run/run';
import { scenarioOf, settingsOf } from '#harness/run/run-config';
import { workloads } from '#workloads/index';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { inVariant, testsOf } from '../../catalogue/tests.ts';
import { nemeses } from '../../catalogue.ts';
import { fakeEnvironment } from '../parts/environment.fixture.ts';
import { lockNode } from './lock.ts';
import type { Message } from './messages.ts';
import { lock } from './patterns.ts';

const seeds = [1, 2, 3, 4, 5, 6, 7, 8];

const patterns: readonly FailurePattern[] = lock.patterns;

function run(flawName: string, variant: 'buggy' | 'fixed', seed: number) {
  const pattern = patterns.find((candidate) => testsOf(candidate).some(({ name }) => name === flawName));
  const flaw = pattern && testsOf(pattern).find(({ name }) => name === flawName);
  if (pattern === undefined || flaw === undefined) throw new Error(`there is no flaw ${flawName}`);
  const scenario = scenarioOf(flaw, 'sim');
  const settings = settingsOf(lock, inVariant(flaw, variant), scenario);
  const registries = { workloads, nemeses };
  return runOnce({
    target: lock,
    pattern,
    test: inVariant(flaw, variant),
    scenario,
    settings,
    seed,
    world: 'sim',
    registries,
  });
}

describe.each(patterns.flatMap(({ flaws = [] }) => flaws))('$name', (flaw) => {
  test.each(seeds)('the buggy variant fails with the expected anomaly on seed %i', async (seed) => {
    const { valid, anomalies } = await run(flaw.name, 'buggy', seed);
    expect(valid).toBe('invalid');
    expect(anomalies).toEqual(flaw.expect);
  });

  test.each(seeds)('the fixed variant passes on seed %i', async (seed) => {
    const { valid, doubts, verdicts, history } = await run(flaw.name, 'fixed', seed);
    expect(verdicts.filter((verdict) => verdict.valid !== 'valid')).toEqual([]);
    expect({ valid, doubts }).toEqual({ valid: 'valid', doubts: [] });
    expect(history.operations.filter(({ completion }) => completion.type === 'ok').length).toBeGreaterThan(30);
  });
});

test('pauses the holder, and the resource rejects its late write', async () => {
  const refused: string[] = [];
  for (const seed of seeds) {
    const { history } = await run('no-fencing', 'fixed', seed);
    const paused = new Set(history.faults.flatMap(({ nodes }: Fault) => nodes));
    expect([...paused].filter((node) => !node.startsWith('h'))).toEqual([]);
    for (const { action, completion } of history.operations) {
      if (action === 'write' && completion.type === 'fail' && completion.error.includes('refused'))
        refused.push(completion.error);
    }
  }
  expect(refused.length).toBeGreaterThan(seeds.length);
  expect(refused[0]).toMatch(/^token \d+ was refused: \d+ has been seen$/);
});

test('leases keep expiring when the wall clock of the lock service jumps', async () => {
  const { history } = await run('wall-clock-leases', 'fixed', 1);
  const notes = history.events.filter(({ node }) => node === 'l1').map(({ name }) => name);
  expect(notes.filter((name) => name === 'granted').length).toBeGreaterThan(15);
});

test.each(seeds)(
  'the reference passes under all faults on seed %i, and keeps granting after restarts',
  async (seed) => {
    const { valid, doubts, verdicts, history } = await run('all-faults', 'fixed', seed);
    expect(verdicts.filter((verdict) => verdict.valid !== 'valid')).toEqual([]);
    expect({ valid, doubts }).toEqual({ valid: 'valid', doubts: [] });
    const tokens = history.events.filter(({ name }) => name === 'granted').map(({ data }) => (data as Granted).token);
    expect(tokens).toEqual([...tokens].sort((a, b) => a - b));
    expect(tokens.length).toBeGreaterThan(10);
  },
);

interface Granted {
  readonly [field: string]: Json;
  readonly token: number;
}

test("a holder's lease ends no later than the lock's, even if the lock stalls between clock reads", () => {
  const { environment, sent, sync, wait } = fakeEnvironment<Message>({ nodes: ['l1', 'r1', 'h1', 'h2'] });
  let stalledFor = 0;
  let pause = 12e6;
  const monotonic = (): number => environment.clock.monotonic() + stalledFor;
  const stallingClock = (): number => {
    stalledFor += pause;
    return monotonic();
  };
  const node = lockNode(
    { ...environment, roles: lock.roles(4), clock: { ...environment.clock, monotonic: stallingClock } },
    lock.reference,
  );
  node.start();
  sync();
  // The latest possible time: the lock's first clock read.
  const askedAt = monotonic() + pause;
  node.onMessage('h1', { type: 'acquire', id: 1, key: 'k', ttlMs: 600, owner: 'a' });
  sync();
  pause = 0;
  node.onMessage('h2', { type: 'acquire', id: 2, key: 'k', ttlMs: 600, owner: 'b' });
  const waits = () => sent.flatMap(({ message }) => (message.type === 'granted' ? [message.waitedMs] : []));
  const until = askedAt + ((waits()[0] ?? 0) + 600) * 1e6;
  while (waits().length < 2) wait(1);
  expect(monotonic()).toBeGreaterThanOrEqual(until);
});

test('assigns one lock, one resource, and holders for the remaining nodes', () => {
  expect(lock.roles(5)).toEqual({ l1: 'lock', r1: 'resource', h1: 'holder', h2: 'holder', h3: 'holder' });
  expect(lock.roles(1)).toEqual({ l1: 'lock', r1: 'resource', h1: 'holder' });
});
