/** `pitchpole explain`: describes every pattern, nemesis, workload, checker and anomaly that has the given name. */

import { Chalk, type ChalkInstance } from 'chalk';
import type { Registry } from '../../controller/build-registry.ts';
import type { Context } from '../../controller/context.ts';
import { allPatterns, openProject, type SelectedPattern } from '../../controller/lookup.ts';
import { suggestion } from '../../controller/options/values.ts';
import { isSimulatedByDefault } from '../../controller/running/simulated-services.ts';
import { allOrNothing, races } from '../../harness/applications/points/flow-tests.ts';
import { nemesesOf } from '../../harness/core/faults/fault-plan.ts';
import { guaranteeOf } from '../../harness/core/test/anomalies.ts';
import { guarantees } from '../../harness/core/test/guarantees.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { configFlags, shellWord } from '../../harness/core/util/shell.ts';
import { wrap } from '../../reports/terminal/wrap.ts';
import { documentationText } from '../../reports/text.ts';
import { isPaired, type Test, testsOf } from '../../targets/catalogue/tests.ts';
import { contracts } from '../../workloads/contracts/index.ts';
import { testabilityOf } from '../../workloads/contracts/parts/testability.ts';
import { isBuiltIn, type Kind, ownCheckerText, readReference } from '../help/reference.ts';

interface Style {
  readonly chalk: ChalkInstance;
  readonly width: number;
}

const singular: Readonly<Record<Kind, string>> = { nemeses: 'nemesis', workloads: 'workload', checkers: 'checker' };
const kinds = Object.keys(singular) as Kind[];

const cardRows = [
  ['symptoms', 'Symptoms'],
  ['causes', 'Causes'],
  ['detection', 'Detection'],
  ['prevention', 'Prevention'],
  ['resolution', 'Resolution'],
  ['detectionTime', 'Detection time'],
  ['recoveryTime', 'Recovery time'],
] as const;

export async function explain(
  context: Context,
  name: string,
  { config }: { readonly config?: string },
): Promise<number> {
  const { registry } = await openProject(context.folder, config, [name]);
  const style = { chalk: new Chalk({ level: context.stdout.colors }), width: Math.min(context.stdout.columns, 110) };
  const blocks = [
    ...allPatterns(registry)
      .filter(({ pattern }) => pattern.id === name)
      .map((chosen) => patternLines(chosen, config, style)),
    ...anomalyBlocks(name, style),
    ...kinds
      .filter((kind) => Object.hasOwn(registry[kind], name))
      .map((kind) => definitionLines(registry, kind, name, style)),
  ];
  if (blocks.length === 0) blocks.push(...pointTestBlocks(name, style));
  if (contracts.has(name) && blocks.length > 0)
    blocks.push([`To test your own ${name}, start with \`npx pitchpole new NAME --implements ${name}\`.`]);
  if (blocks.length === 0) throw unknownName(registry, name);
  context.stdout.write(`${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`);
  return 0;
}

function anomalyBlocks(name: string, { chalk, width }: Style): string[][] {
  const guarantee = guaranteeOf(name);
  if (guarantee === undefined) return [];
  return [
    [`${chalk.bold(name)}  ${chalk.dim('anomaly')}`, '', ...wrap('It breaks this guarantee: ', guarantee, width)],
  ];
}

/** The tests of `run -- <command>` are in no config file. Takes `races` or `shop/races`. */
function pointTestBlocks(name: string, { chalk }: Style): string[][] {
  return [races, allOrNothing]
    .filter((test) => test.name === name.split('/').at(-1))
    .map((test) => [
      `${chalk.bold(test.name)}  ${chalk.dim('test of an application')}`,
      '',
      `${test.about}. A step is a request that writes.`,
      'Its findings are described in node_modules/pitchpole/docs/reference/races.md.',
      '  run:      npx pitchpole run -- npm test',
    ]);
}

function unknownName(registry: Registry, name: string): HarnessError {
  const ids = allPatterns(registry).map(({ pattern }) => pattern.id);
  const ofTarget = ids.filter((id) => id.startsWith(`${name}/`));
  const names = [...ids, ...Object.keys(guarantees), ...kinds.flatMap((kind) => Object.keys(registry[kind]))];
  return new HarnessError({
    code: 'no-match',
    message: `There is no pattern, nemesis, workload, checker or anomaly \`${name}\`.`,
    hint:
      ofTarget.length > 0
        ? `It is a target with the patterns ${ofTarget.join(', ')}.`
        : suggestion(name, names, 'See `pitchpole list`.'),
  });
}

function definitionLines(registry: Registry, kind: Kind, name: string, { chalk, width }: Style): string[] {
  const entry = isBuiltIn(kind, name, registry) ? readReference(kind).get(name) : undefined;
  // The odd parts are code blocks, which must not be wrapped.
  const body = (entry ?? selfDescription(registry, kind, name)).split(/\n*```\w*\n?/).flatMap((part, index) =>
    part.split('\n').flatMap((line) => {
      if (index % 2 === 1) return line === '' ? [] : [`  ${line}`];
      return line.startsWith('- ') ? wrap('  - ', line.slice(2), width) : wrap('', line, width);
    }),
  );
  const text = body.join('\n').replaceAll(':\n\n  ', ':\n  ').trimEnd();
  return [`${chalk.bold(name)}  ${chalk.dim(singular[kind])}`, '', text];
}

/** What a definition that is not in the reference says about itself. */
function selfDescription({ nemeses, workloads }: Registry, kind: Kind, name: string): string {
  if (kind === 'checkers') return ownCheckerText;
  const field = (label: string, values: readonly (string | undefined)[] = []): string =>
    values.join('') === '' ? '' : `\n\n${label}: ${values.join(', ')}`;
  const [nemesis, workload] = [nemeses[name], workloads[name]];
  return kind === 'nemeses'
    ? `${nemesis?.about}${field('Options', nemesis?.options)}${field('Required capabilities', nemesis?.needs)}`
    : `${workload?.about}${field('Actions', Object.keys(workload?.effects ?? {}))}${field('Model', [workload?.model])}`;
}

function patternLines(chosen: SelectedPattern, config: string | undefined, style: Style): string[] {
  const { target, pattern } = chosen;
  const { id, title, card, source = card?.section, worlds, contract } = pattern;
  const { bold, dim } = style.chalk;
  // A pattern without a source may name its own target there.
  const origin = source === undefined || source === target.name ? '' : `; based on ${source}`;
  const command = (verb: string, ...flags: readonly string[]): string =>
    [`npx pitchpole ${verb}`, shellWord(id), ...configFlags(config), ...flags].join(' ') +
    (worlds.includes('sim') && isSimulatedByDefault(target) ? '' : ' -w docker');
  const rows = cardRows.flatMap(([key, label]) => {
    const text = card?.[key];
    return text === undefined ? [] : wrap(`${label}:`.padEnd(16), text, style.width);
  });
  return [
    `${bold(id)}  ${title}`,
    dim(`${target.kind} ${target.name}, in ${worlds.join(' and ')}${origin}`),
    ...(rows.length === 0 ? [] : ['', ...rows]),
    ...testabilityLines(chosen, style),
    ...testsOf(pattern).flatMap((test) => ['', ...testLines(chosen, test, command, style)]),
    ...(contract?.skipped ?? []).flatMap(({ name, because }) => [
      '',
      `${style.chalk.cyan(name)}  Skipped: it ${because}.`,
    ]),
    ...(contract?.notCheckable === undefined ? [] : ['', `Not checkable: ${contract.notCheckable}.`]),
  ];
}

function testabilityLines({ target, pattern }: SelectedPattern, { width }: Style): string[] {
  const definition = contracts.get(target.name)?.patterns.find(({ id }) => id === pattern.id);
  if (definition === undefined || pattern.contract !== undefined) return [];
  const start = 'scenarios' in definition ? `\nStart with \`npx pitchpole new NAME --implements ${target.name}\`.` : '';
  return ['', ...wrap('', `Testable in your implementation? ${testabilityOf(target.name, definition)}${start}`, width)];
}

function testLines(
  { target, pattern }: SelectedPattern,
  test: Test,
  command: (verb: string, ...flags: readonly string[]) => string,
  { chalk, width }: Style,
): string[] {
  const { name, about, signal, scenario, flaw } = test;
  const row = (label: string, text: string): string[] => wrap(`  ${label}:`.padEnd(12), text, width);
  const replay = (...flags: readonly string[]): string =>
    command('replay', '--flaw', shellWord(name), ...flags, '--seed 1');
  const head = [
    `${chalk.cyan(name)}  ${about}`,
    ...row('workload', scenario.workload),
    ...row('faults', [...new Set(scenario.steps?.nemeses ?? scenario.faults.flatMap(nemesesOf))].join(', ') || 'none'),
  ];
  if (flaw === undefined || !isPaired(test)) {
    const selection = pattern.contract === undefined ? [] : ['--scenario', shellWord(name)];
    return [
      ...head,
      ...row('expected', 'passes'),
      `  run:      ${(pattern.flaws ?? []).length === 0 ? command('run', ...selection) : replay()}`,
    ];
  }
  const { switches, expect, documentation } = flaw;
  const changes = Object.entries(switches).map(
    ([key, value]) => `${key}: ${JSON.stringify(target.reference[key] ?? null)} -> ${JSON.stringify(value)}`,
  );
  return [
    ...head,
    ...row('bug', changes.join(', ')),
    ...row('expected', `the buggy variant fails with ${expect.join(' or ')}, and the fixed variant passes`),
    ...(documentation ? row('library', documentationText(documentation)) : []),
    ...(signal ? row('alert', `${signal.name}: ${signal.quote}`) : []),
    `  run:      ${replay('--variant buggy')}`,
    `            ${replay('--variant fixed')}`,
  ];
}
