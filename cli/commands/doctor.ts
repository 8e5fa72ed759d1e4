/** `pitchpole doctor`: checks what this machine supports by trying it, and lists the leftovers of dead runs. */

import { Chalk } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { noSuch } from '../../controller/options/values.ts';
import type { Registry } from '../../controller/registry.ts';
import { otherContainersOf } from '../../harness/core/client-program/model.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { findCompose } from '../../harness/worlds/compose/resolve/docker-compose.ts';
import { INSTALL_COMPOSE } from '../../harness/worlds/compose/resolve/request.ts';
import { type Diagnosis, type ExamineOptions, examineEngine } from '../../harness/worlds/docker/doctor.ts';
import { recipesOf } from '../../harness/worlds/docker/images/images.ts';
import { openHost } from '../../harness/worlds/sim/linux/host.ts';
import { loadNative } from '../../harness/worlds/sim/lockstep/native.ts';
import { findPostgres, findRedis, type ServerBinary } from '../../harness/worlds/sim/lockstep/requirements.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { loadFaultFindings, staticFaultFindings } from '../faults.ts';

interface Flags {
  readonly clean?: boolean;
  readonly json?: boolean;
  readonly config?: string;
}

export async function doctor(context: Context, name: string | undefined, flags: Flags): Promise<number> {
  const { registry } = await openProject(context.folder, flags.config);
  const engine = await examineEngine({
    ...(name === undefined ? {} : imagesOf(targetNamed(name, registry))),
    clean: flags.clean ?? false,
    progress: (text) => context.stderr.write(`${text}\n`),
  });
  const simulator: Diagnosis = {
    name: 'simulator',
    ok: true,
    means: `Node ${process.versions.node}, nothing else needed`,
  };
  const containers = engine.some(({ world }) => world === 'docker') ? loadFaultFindings('docker') : [];
  const findings = [
    simulator,
    await tryOptional('simulated Linux programs', examineLinux),
    ...(await examineLockstep()),
    ...engine,
    await tryOptional('Docker Compose', examineCompose),
    ...untestedAmong(registry, name),
    ...containers,
    ...staticFaultFindings(),
  ];
  context.stdout.write(flags.json ? `${JSON.stringify({ findings }, null, 2)}\n` : formatFindings(context, findings));
  return findings.some(isProblem) ? exitCodes.missing : 0;
}

const isProblem = ({ ok, never, optional }: Diagnosis): boolean => !ok && !never && !optional;

function examineCompose(): string {
  const command = findCompose(process.env);
  if (command !== undefined) return `\`${command.join(' ')}\` builds the images of a Compose file`;
  throw new HarnessError({
    code: 'missing',
    message: 'needed only to build the images of a Compose file',
    hint: INSTALL_COMPOSE,
  });
}

async function examineLinux(): Promise<string> {
  const { masksCpu } = await openHost();
  return `the simulator's kernel is compiled and starts; a run replays exactly on ${masksCpu ? 'other processors too' : 'this model of processor'}`;
}

/** What a service's own PostgreSQL and Redis need in the simulator. */
async function examineLockstep(): Promise<Diagnosis[]> {
  const describe = ({ product, version, path }: ServerBinary): string => `${product} ${version} at ${path}`;
  return [
    await tryOptional('simulated servers', () => loadNative().then(() => 'the C library for lockstep is compiled')),
    await tryOptional('simulated PostgreSQL', () => describe(findPostgres())),
    await tryOptional('simulated Redis', () => describe(findRedis('Redis'))),
  ];
}

async function tryOptional(name: string, examine: () => string | Promise<string>): Promise<Diagnosis> {
  try {
    return { name, ok: true, means: await examine() };
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error;
    return { name, ok: false, optional: true, means: error.message, remedy: error.hint };
  }
}

/** Lists untested targets, which do not count as a problem with this machine. Exported for its test. */
export const untestedAmong = ({ targets }: Pick<Registry, 'targets'>, only: string | undefined): Diagnosis[] =>
  Object.values(targets).flatMap(({ name, untested }) =>
    untested === undefined || name !== (only ?? name)
      ? []
      : [{ name, ok: false, never: true, means: `untested here: ${untested}` }],
  );

/** The images that the target's reference variant needs. */
function imagesOf({ system, roles, defaultNodes, reference }: Target): Pick<ExamineOptions, 'images' | 'containers'> {
  if (system === undefined) return {};
  const nodes = Object.keys(roles(defaultNodes));
  const containers = [
    ...nodes.map((node) => system.container(node, nodes, reference)),
    ...Object.values(otherContainersOf(system, nodes, reference)),
  ];
  const names = new Set(containers.map(({ image }) => image));
  const images = [...names].map((name) => recipesOf(system).find((recipe) => recipe.name === name) ?? name);
  return { images, containers };
}

/** The requirements first, then the faults of each world. */
const sections: readonly (readonly [title: string, world: WorldKind | undefined])[] = [
  ['', undefined],
  ['Faults in the simulator', 'sim'],
  ['Faults in containers', 'docker'],
  ['Faults in processes', 'process'],
];

/** Exported for its test. */
export function formatFindings({ stdout }: Pick<Context, 'stdout'>, findings: readonly Diagnosis[]): string {
  const chalk = new Chalk({ level: stdout.colors });
  const width = Math.max(...findings.map(({ name }) => name.length));
  const line = (finding: Diagnosis): string[] => {
    const { name, ok, means, remedy } = finding;
    const mark = ok ? chalk.green('✓') : isProblem(finding) ? chalk.red('✕') : chalk.dim('–');
    return [
      ` ${mark} ${name.padEnd(width)}  ${means}`,
      ...(remedy === undefined ? [] : [`   ${' '.repeat(width)}  ${chalk.dim(remedy)}`]),
    ];
  };
  const blocks = sections.flatMap(([title, world]) => {
    const rows = findings.filter((finding) => finding.world === world);
    if (rows.length === 0) return [];
    return [[...(title === '' ? [] : [title]), ...rows.flatMap(line)].join('\n')];
  });
  const missing = findings.filter(isProblem);
  // Repeat the failures at the end, where they stay on screen.
  const summary =
    missing.length === 0
      ? ['Nothing that pitchpole requires is missing.']
      : [[chalk.bold('Missing on this machine'), ...missing.flatMap(line)].join('\n')];
  return `${[...blocks, ...summary].join('\n\n')}\n`;
}

function targetNamed(name: string, { targets }: Registry) {
  const target = Object.hasOwn(targets, name) ? targets[name] : undefined;
  if (target !== undefined) return target;
  throw noSuch('target', name, Object.keys(targets), 'no-match');
}
