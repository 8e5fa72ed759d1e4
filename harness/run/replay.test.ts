import { expect, test } from 'vitest';
import { originOf } from '../../targets/catalogue/find-test.ts';
import { nemeses, notebook, patternOf } from '../../targets/catalogue/notebook.fixture.ts';
import { register } from '../../workloads/register.ts';
import type { HistoryHeader } from '../core/model/types.ts';
import { replay } from './replay.ts';
import { answering, quiet } from './run.fixture.ts';

const scenario = { ...quiet, workload: 'register', rate: 200, checkers: [] };
const pattern = { ...patternOf('replays'), controls: [{ name: 'quiet', about: '', scenario }] };
const clients = { register: answering(() => ({ type: 'ok', output: null })) };
const target = { ...notebook, clients, patterns: [pattern] };
const registry = {
  targets: { notebook: target },
  workloads: { register: { ...register, checkers: () => [] } },
  nemeses,
};

/** As release `e7ee2eb` wrote it, before workloads had repeated and boundary values. */
const oldHeader: HistoryHeader = {
  pitchpole: 2,
  target: 'notebook',
  pattern: pattern.id,
  test: 'quiet',
  world: 'sim',
  seed: 1,
  variant: {},
  nodes: ['n1', 'n2', 'n3'],
  concurrency: scenario.concurrency,
  workload: 'register',
  schedule: [],
};

async function repeatsValues(header: HistoryHeader) {
  const { run } = await replay({ ...originOf(header, registry), registries: registry });
  const writes = run.history.operations.filter(({ action }) => action === 'write');
  expect(writes.length).toBeGreaterThan(20);
  return new Set(writes.map(({ key, input }) => `${key} ${input}`)).size < writes.length;
}

test('a replay has repeated values only if the stored run had them', async () => {
  expect(await repeatsValues(oldHeader)).toBe(false);
  expect(await repeatsValues({ ...oldHeader, boundaries: true })).toBe(true);
});
