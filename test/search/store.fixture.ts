/** The service around `store.mjs`, and rounds for it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { httpClient } from '../../api/index.ts';
import { defineService, type ServiceInput } from '../../api/wrappers.ts';
import type { SuiteOptions } from '../../controller/suite/options.ts';
import { runSuite } from '../../controller/suite/suite.ts';
import type { Overrides } from '../../harness/core/model/finding.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { Role, Round } from '../../harness/core/search/round.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { createStore } from '../../harness/histories/store.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import type { HttpOperation } from '../../harness/service/http/client.ts';
import { combine } from '../../targets/built-ins.ts';
import type { FailurePattern } from '../../targets/catalogue/flaws.ts';
import type { Move } from '../../workloads/search/moves.ts';
import { runsOf } from '../contracts/simulated.ts';

export interface Flaw {
  readonly node?: string;
  /** `start`, `restart`, `request`, `stop` or the name of a hook. */
  readonly on: string;
  readonly does: string;
  readonly afterMs?: number;
  readonly ms?: number;
  readonly text?: string;
  readonly only?: number;
  readonly repeats?: boolean;
}

export const client = {
  write: ({ key, input, post }: HttpOperation) => post(`/write/${key}`, input),
  read: ({ key, get }: HttpOperation) => get<number>(`/read/${key}`),
};

type HookContext = Parameters<NonNullable<ServiceInput['hooks']>[string]>[0];

/** Tells the node of its input, or else the one at which it is called. The node may exit before it answers. */
export const hook =
  (name: string) =>
  async ({ input, node }: HookContext): Promise<void> => {
    await fetch(`http://${input ?? node}/hook/${name}`, { signal: AbortSignal.timeout(300) }).catch(() => {});
  };

export const containerWith = (flaws: readonly Flaw[], settings: object = {}) => ({
  image: 'node:lts-slim',
  command: ['node', '/app/store.mjs'],
  mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
  environment: { FLAWS: JSON.stringify(flaws.map((flaw) => ({ node: 'n1', ...flaw }))) },
  ports: [80],
  dataFolder: '/data',
  ...settings,
});

export const storeWith = (flaws: readonly Flaw[], changes: object = {}, settings: object = {}): Target =>
  defineService({
    name: 'db',
    nodes: 1,
    container: () => containerWith(flaws, settings),
    programs: {},
    inspect: '/status',
    clients: { register: httpClient(client, { timeoutMs: 500 }) },
    survives: 'kill',
    scenario: { recoverWithin: '5s', rate: 30 },
    ...changes,
  });

export const cluster = { nodes: 3, electionTimeout: '100ms' };

export const roundOf = (...steps: [delayMs: number, Role, Move][]): Round => ({
  kind: 'written steps',
  stream: 1,
  rate: 20,
  steps: steps.map(([delayMs, role, move], stream) => ({ stream, trigger: { on: 'time' }, delayMs, role, move })),
  ending: 'read',
});

export const killOfAll = roundOf(
  [300, 'any', { do: 'fault', kind: 'kill', choice: 0 }],
  [100, 'all', { do: 'return' }],
);
export const quiet = (ms: number): Round => ({ ...roundOf([ms, 'all', { do: 'silence' }]), rate: 2 });

export const runOf = async (target: Target, test: string, overrides: Overrides = {}, seed = 1) =>
  itemAt(await runsOf(target, test, seed, overrides), 0).run as FullRunResult;

export const play = (target: Target, ...rounds: Round[]) => runOf(target, 'generated', { rounds, isTrial: true });

/** Runs the pattern on this thread, in a folder that is removed after the test. */
export function suiteOf(target: Target, name: string, options: Partial<SuiteOptions>) {
  const root = mkdtempSync(join(tmpdir(), 'pitchpole-search-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const store = createStore(root, 'run');
  const pattern = target.patterns.find(({ id }) => id === `db/${name}`) as FailurePattern;
  const result = runSuite({
    patterns: [{ target, pattern }],
    world: 'sim',
    baseSeed: 1,
    seeds: 3,
    store,
    registry: { ...combine([target]), targets: { db: target } },
    registryUrl: '',
    version: '0',
    environment: {},
    ...options,
    flags: { workers: 0, ...options.flags },
  });
  return { store, result };
}

/** Plays these rounds as the trials of a search, one on each seed. */
export const searching = (...rounds: Round[]): Pick<SuiteOptions, 'search'> => ({
  search: { kind: 'stored', rounds, nemeses: [], isShrunk: false },
});

/** The ID that a node draws on a seed, for `Flaw.only`. */
export async function idOn(target: Target, node: string, seed: number): Promise<number> {
  const { history } = await runOf(target, 'generated', { rounds: [quiet(300)], isTrial: true }, seed);
  return Number(Object(history.observations.find((sample) => sample.node === node)?.state).id);
}
