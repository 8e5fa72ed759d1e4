import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runSuite } from '../../controller/suite/suite.ts';
import type { Flaw } from '../../targets/catalogue/flaws.ts';
import * as registry from '../../targets/catalogue/notebook.fixture.ts';
import { notebook, patternOf, scenario } from '../../targets/catalogue/notebook.fixture.ts';
import type { NodeFactory } from '../core/model/node.ts';
import type { Target } from '../core/model/target.ts';
import { createStore } from '../histories/store.ts';
import { firstDifference } from './first-difference.ts';
import { runOnce, type WorldFactory } from './run.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const flaw: Flaw = {
  name: 'unsynced',
  about: 'acknowledges before the sync',
  switches: { sync: false },
  expect: ['lost-write'],
  scenario: { ...scenario, duration: 1e9, faults: [] },
};
const pattern = patternOf('nondeterministic', flaw);

/** A nondeterministic target: it counts its runs in a variable outside the node, as a library's static variable would. */
function nondeterministic(from: number): Target {
  let runs = 0;
  const node: NodeFactory = (environment, settings) => {
    const inner = notebook.node?.(environment, settings) as ReturnType<NodeFactory>;
    return {
      ...inner,
      start() {
        inner.start();
        if (environment.self === 'n2' && ++runs >= from) environment.timers.set('late', 1e8 + 1e6 * runs, () => {});
      },
    };
  };
  return { ...notebook, node, patterns: [pattern] };
}

const suite = (target: Target, seeds: number) =>
  runSuite({
    patterns: [{ target, pattern }],
    world: 'sim',
    flags: { variant: 'fixed', workers: 0 },
    baseSeed: 7,
    seeds,
    store: createStore(folder, 'run'),
    registry: { ...registry, targets: { notebook: target } },
    registryUrl: import.meta.url,
    version: '0',
    environment: {},
  });

test('detects a nondeterministic target and names the first differing event', async () => {
  const { findings } = await suite(nondeterministic(1), 3);
  expect(findings[0]?.outcome).toBe('ERROR');
  expect(findings[0]?.tests[0]?.because).toMatch(
    /^seed 0x00000007: the run is not deterministic; the first event that differs is number \d+: (?=.*a timer of n2 fired at 0\.10\d+ s).*; then /,
  );
});

test('checks every twentieth seed, so later nondeterminism is detected too', async () => {
  // Seeds 7 (twice) to 26 are deterministic. Seed 27, the 22nd run, differs from its repetition.
  const { findings } = await suite(nondeterministic(23), 25);
  expect(findings[0]?.tests[0]?.because).toMatch(/^seed 0x0000001b: the run is not deterministic/);
});

test('a deterministic target passes the check', async () => {
  const run = (createWorld: WorldFactory) =>
    runOnce({
      target: notebook,
      scenario: flaw.scenario,
      settings: notebook.reference,
      seed: 7,
      world: 'sim',
      registries: registry,
      createWorld,
    });
  expect(await firstDifference(run)).toMatch(/^5 more pairs of executions were identical/);
  const { findings } = await suite({ ...notebook, patterns: [pattern] }, 3);
  expect(findings[0]?.outcome).toBe('PASS');
});

test('reports a message that differs only in its content', async () => {
  let runs = 0;
  const difference = await firstDifference((createWorld) => {
    runs++;
    const node: NodeFactory = (environment, settings) => {
      const inner = notebook.node?.(environment, settings) as ReturnType<NodeFactory>;
      const start = (): void => environment.network.send('n1', { type: 'answer', ticket: runs, content: null });
      return { ...inner, ...(environment.self === 'n2' ? { start } : {}) };
    };
    return runOnce({
      target: { ...notebook, node },
      scenario: flaw.scenario,
      settings: {},
      seed: 7,
      world: 'sim',
      registries: registry,
      createWorld,
    });
  });
  expect(difference).toMatch(/a message from n2 reached n1 at 0\.00\d+ s, with different content$/);
});
