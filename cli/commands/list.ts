/** `pitchpole list`: prints everything that can be named on the command line or in a scenario, or one kind of it. */

import { Chalk, type ChalkInstance } from 'chalk';
import type { Registry } from '../../controller/build-registry.ts';
import type { Context } from '../../controller/context.ts';
import { openProject, warnOfUnknownKeys } from '../../controller/lookup.ts';
import { choice } from '../../controller/options/values.ts';
import { defined } from '../../harness/core/util/defined.ts';
import type { presets as presetPlans } from '../../nemeses/presets.ts';
import type { FailurePattern, Target } from '../../targets/catalogue/flaws.ts';
import { patternsOf } from '../../targets/catalogue/matrix/fault-matrix.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { firstSentence, isBuiltIn, ownCheckerText, readReference } from '../help/reference.ts';

interface Flags {
  readonly json?: boolean;
  readonly reporter?: 'list' | 'json';
  readonly config?: string;
}

interface Entry {
  readonly name: string;
  readonly about: string;
}

const kinds = ['targets', 'patterns', 'workloads', 'nemeses', 'checkers', 'presets'] as const;
type Kind = (typeof kinds)[number];

const presets: Readonly<Record<keyof typeof presetPlans, string>> = {
  none: 'No faults: a baseline.',
  light: 'One small fault at a time, such as a slow link, a short pause or a restart.',
  moderate: 'One fault at a time: partitions, killed and paused processes, slow links and failing disks.',
  severe: 'Many faults at once, including power loss.',
};

export async function list(context: Context, kindName: string | undefined, flags: Flags): Promise<number> {
  const { config, reporter, json = reporter === 'json' } = flags;
  const kind = kindName === undefined ? undefined : choice(...kinds)(kindName, '`pitchpole list`');
  const needsTargets = kind === undefined || kind === 'targets' || kind === 'patterns';
  const project = await openProject(context.folder, config, needsTargets ? undefined : []);
  warnOfUnknownKeys(context, project);
  const { registry } = project;
  const chalk = new Chalk({ level: context.stdout.colors });
  const text = json
    ? JSON.stringify(kind === undefined ? allData(registry) : dataOf(registry, kind), null, 2)
    : (kind === undefined ? allLines(registry, chalk) : linesOf(registry, kind, chalk)).join('\n');
  context.stdout.write(`${text}\n`);
  return 0;
}

const allData = (registry: Registry) => ({
  targets: dataOf(registry, 'targets'),
  workloads: dataOf(registry, 'workloads'),
  nemeses: dataOf(registry, 'nemeses'),
  checkers: Object.keys(registry.checkers),
});

function dataOf(registry: Registry, kind: Kind): readonly object[] {
  const { targets, workloads, nemeses } = registry;
  if (kind === 'targets') return Object.values(targets).map(targetData);
  if (kind === 'patterns') return Object.values(targets).flatMap(patternsOf).map(patternData);
  if (kind === 'workloads') return Object.values(workloads).map(({ name, about, model }) => ({ name, about, model }));
  if (kind === 'nemeses') return Object.values(nemeses).map(({ name, about, needs }) => ({ name, about, needs }));
  return entriesOf(registry, kind);
}

const targetData = ({ name, kind, label, untested, worlds, defaultNodes, reference, clients, patterns }: Target) => ({
  name,
  kind,
  ...defined({ label, untested }),
  worlds,
  nodes: defaultNodes,
  reference,
  workloads: Object.keys(clients),
  patterns: patterns.map(patternData),
});

const patternData = ({ id, title, worlds, flaws = [] }: FailurePattern) => ({
  id,
  title,
  worlds,
  flaws: flaws.map(({ name, about, switches, expect }) => ({ name, about, switches, expect })),
});

function allLines(registry: Registry, chalk: ChalkInstance): string[] {
  const { bold, dim, cyan } = chalk;
  const tree = Object.values(registry.targets).flatMap((target) => [
    `${bold(target.name)}  ${dim(describeTarget(target))}`,
    ...patternsOf(target).flatMap((pattern) => [
      `  ${cyan(pattern.id)}  ${pattern.title}`,
      ...(pattern.isGenerated ? [] : testsOf(pattern)).map(({ name, about }) => `      ${name}: ${about}`),
    ]),
    '',
  ]);
  const sections = (['workloads', 'nemeses', 'checkers', 'presets'] as const).flatMap((kind) => [
    bold(kind),
    ...linesOf(registry, kind, chalk).map((line) => `  ${line}`),
    '',
  ]);
  return [...tree, ...sections, `To list one kind, add one of: ${kinds.join(', ')}.`];
}

function linesOf(registry: Registry, kind: Kind, { cyan }: ChalkInstance): string[] {
  const entries = entriesOf(registry, kind);
  const width = Math.max(...entries.map(({ name }) => name.length));
  return entries.map(({ name, about }) => `${cyan(name.padEnd(width))}  ${about}`);
}

function entriesOf(registry: Registry, kind: Kind): readonly Entry[] {
  const targets = Object.values(registry.targets);
  if (kind === 'targets') return targets.map((target) => ({ name: target.name, about: describeTarget(target) }));
  if (kind === 'patterns') {
    return targets.flatMap(patternsOf).map(({ id, title }) => ({ name: id, about: title }));
  }
  if (kind === 'presets') return Object.entries(presets).map(([name, about]) => ({ name, about }));
  if (kind !== 'checkers') return Object.values<Entry>(registry[kind]);
  const reference = readReference('checkers');
  return Object.keys(registry.checkers).map((name) => ({
    name,
    about: isBuiltIn('checkers', name, registry) ? firstSentence(reference.get(name) ?? '') : ownCheckerText,
  }));
}

function describeTarget({ kind, label, worlds, untested }: Target): string {
  const text = `${kind}${label === undefined ? '' : ` ${label}`}, in ${worlds.join(' and ')}`;
  return untested === undefined ? text : `${text}; untested here: ${untested}`;
}
