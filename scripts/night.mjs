// What is too slow for every commit: many seeds, storms, crash points, every mechanism on containers. `npm run test:night` runs it
// all, `npm run test:night -- containers` only that.
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { node, runStages, vitest } from './stages.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const pitchpole = (...words) => node('dist/cli/main.js', ...words);
const tsx = (...words) => node('node_modules/tsx/dist/cli.mjs', ...words);
const first = (...statuses) => statuses.find((status) => status !== 0) ?? 0;

const stores = ['log/corruption', 'snapshot/corruption', 'index/corruption'];
const writers = [...stores, 'batch/batch-failure-affects-all', 'stream/state-loss'];
const everyPoint = ['--variant', 'fixed', '--duration', '1s', '--points', '100000'];

runStages({
  build: () => node('scripts/build.mjs'),
  /** Every pattern in the simulator: each flaw convicted, the reference acquitted of all seeds. */
  patterns: () => pitchpole('run', '--world', 'sim', '--seeds', '200'),
  /** Every reference under faults that are not aimed at it. */
  presets: () =>
    first(
      ...['breeze', 'gale', 'hurricane'].map((plan) =>
        pitchpole('run', '--world', 'sim', '--fault-plan', plan, '--variant', 'fixed', '--seeds', '200'),
      ),
    ),
  /** The same on more seeds, of which each goes to one scenario of a mechanism. */
  storms: () => tsx('bench/storms.ts'),
  /** Consensus under everything at once, and whether it serves in the end. */
  hurricane: () => tsx('bench/hurricane.ts'),
  /** The power fails at operations of the disks, all over a long run and at each of a short one; and bits are flipped in what stores have written. */
  crash: () =>
    first(
      ...[...writers, 'consensus/unsynced-log', 'lock/double-grant'].map((pattern) => pitchpole('crash', pattern)),
      ...writers.map((pattern) => pitchpole('crash', pattern, ...everyPoint)),
      ...stores.map((pattern) => pitchpole('crash', pattern, '--flip-bits')),
    ),
  /** Bugs that others have reported, in our references: nearly all must be convicted. */
  bugs: () => tsx('bench/published-bugs.ts'),
  /** Small bugs all over each mechanism: its patterns have to find most of them. */
  mutants: () =>
    first(
      ...readdirSync('targets/mechanisms', { withFileTypes: true })
        .filter((entry) => entry.isDirectory() && !['parts', 'testing'].includes(entry.name))
        .map(({ name }) => pitchpole('mutate', name, '--min-score', '85')),
    ),
  /** The checkers against each other on random histories. */
  differential: () => tsx('bench/differential.ts'),
  /** Every mechanism on containers, three runs of each flaw. */
  containers() {
    const needs = node('scripts/container-needs.mjs');
    return needs === 0 ? vitest('--config', 'vitest.night.config.ts') : needs;
  },
  /** The page of the document's claims; those about real time are measured on containers first. */
  claims() {
    const timed = [
      'consensus/split-brain',
      'replication/async-loss',
      'cache/eviction',
      'circuit-breaker/false-positive',
    ];
    const results = '.pitchpole/claims-on-containers';
    const needs = node('scripts/container-needs.mjs');
    if (needs !== 0) return first(needs, pitchpole('claims'));
    return first(
      pitchpole('run', ...timed, '--world', 'docker', '-j', '1', '--results', results),
      pitchpole('claims', '--with', results),
    );
  },
  /** Every real system. `PITCHPOLE_SHARD=2/4` does a part, and `PITCHPOLE_SEEDS=3` asks for three acquittals. */
  systems: () =>
    node('scripts/container-needs.mjs') ||
    pitchpole('images', 'build') ||
    pitchpole('run', 'systems', '--world', 'docker', '--fail-on', 'unknown'),
  /** The patterns of etcd on its newest release. */
  'etcd-3.7': () =>
    node('scripts/container-needs.mjs') || pitchpole('run', 'etcd', '--world', 'docker', '--image', 'etcd-3.7'),
  /** The patterns of Redis on its fork. */
  valkey: () =>
    node('scripts/container-needs.mjs') || pitchpole('run', 'redis', '--world', 'docker', '--image', 'valkey'),
});
