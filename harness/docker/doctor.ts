/**
 * What this machine can and cannot do for container runs, found out by doing it, and what dead runs have left on it.
 * Told as a list of findings; a missing thing comes with its remedy.
 */

import { randomBytes } from 'node:crypto';
import { membershipMeans } from '../core/faults/membership.ts';
import type { ImageRecipe } from '../core/model/target.ts';
import type { WorldKind } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { diskFaultKinds, diskFaults } from './agent/disk/disk-faults.ts';
import { type Abilities, type Ability, type AbilityName, impossible } from './agent/protocol.ts';
import { startAgent } from './agent-link.ts';
import { connectEngine, type Engine, reasonOf, requireEngine } from './engine/engine.ts';
import { noCpuController, resourcesOf } from './engine/resources.ts';
import { findLeavings, type Leaving, sweep } from './engine/sweep.ts';
import { byEngine } from './faults/capabilities.ts';
import { baseImage, targetImage } from './images/images.ts';
import { foreignImage } from './images/pull.ts';

export interface Diagnosis {
  readonly name: string;
  readonly ok: boolean;
  /** By which means it can be done, or why it cannot. */
  readonly means: string;
  /** What to do, where something can be done. */
  readonly remedy?: string;
  /** It is a fault of this world. */
  readonly world?: WorldKind;
  /** No machine could do better: nothing is amiss. */
  readonly never?: true;
}

export interface ExamineOptions {
  readonly engine?: Engine;
  /** What else is to be made, such as the image of `etcd`, or found, such as one of the user's own. */
  readonly images?: readonly (ImageRecipe | string)[];
  /** Remove what dead runs left. */
  readonly clean?: boolean;
  /** Never contact an image registry. Default: the value of `PITCHPOLE_OFFLINE`. */
  readonly offline?: boolean | undefined;
  readonly progress?: (text: string) => void;
}

/** @returns one finding for each thing that container runs need, in the order in which they need them */
export async function examineEngine(options: ExamineOptions = {}): Promise<Diagnosis[]> {
  const { images = [], clean = false, progress, offline } = options;
  const findings: Diagnosis[] = [];
  const attempt = async <T>(
    name: string,
    action: () => Promise<T>,
    means: (result: T) => string,
  ): Promise<T | undefined> => {
    try {
      const result = await action();
      findings.push({ name, ok: true, means: means(result) });
      return result;
    } catch (error) {
      const hint = error instanceof Error && 'hint' in error && typeof error.hint === 'string' ? error.hint : undefined;
      findings.push({ name, ok: false, means: reasonOf(error), ...defined({ remedy: hint }) });
      return undefined;
    }
  };

  const reached = await attempt(
    'engine',
    async () => {
      const engine = options.engine ?? connectEngine();
      return { engine, ...(await requireEngine(engine)) };
    },
    ({ version, apiVersion }) => `Docker ${version}, API ${apiVersion}`,
  );
  if (reached === undefined) return findings;
  const { engine } = reached;
  const imageOptions = { engine, progress, offline };
  const base = await attempt(
    'base image',
    () => baseImage(imageOptions),
    (reference) => reference,
  );
  for (const image of images) {
    const isForeign = typeof image === 'string';
    await attempt(
      isForeign ? 'image' : `image of ${image.name}`,
      () => (isForeign ? foreignImage(image, imageOptions) : targetImage(image, imageOptions)),
      (reference) => reference,
    );
  }
  if (base !== undefined) findings.push(...(await examineAgent(engine, base)));
  findings.push(...leftovers(clean ? await sweep(engine) : await findLeavings(engine), clean));
  return findings;
}

const disks = 'Give the engine loop devices and ext4; without them, nemeses that need a disk of their own are skipped.';
const cpuController = 'Delegate the `cpu` cgroup controller to your user; without it, this nemesis is skipped.';
const queue =
  'Load the kernel modules `nfnetlink_queue` and `xt_NFQUEUE`; without them, nemeses that hold up packets are skipped.';
const filters =
  'Load the kernel modules of nf_tables, `xt_statistic` and `xt_TEE`; without them, this nemesis is skipped.';
const x64 = 'This is done on x86-64 only; elsewhere, this nemesis is skipped.';
const clocks =
  "Give the engine's machine another kernel: the code that bends clocks needs room in this one's vDSO. Without it, this nemesis is skipped.";
const tracing = 'The engine must allow SYS_PTRACE to a container; without it, this nemesis is skipped.';

const remedies: Partial<Record<AbilityName, string>> = {
  ...{ hold: queue, slow: queue, reordering: queue, bandwidth: queue },
  ...{ power: disks, 'torn-write': disks, clock: tracing, drift: tracing },
  ...Object.fromEntries(diskFaultKinds.map((kind) => [kind, diskFaults[kind].needs === 'disk' ? disks : tracing])),
  ...{ cut: filters, loss: filters, duplication: filters },
  reset: 'The kernel needs INET_DIAG_DESTROY; without it, resets are skipped.',
};

/** What can be done about it, which depends on why it cannot be done. Exported for its test. */
export function remedyFor(name: AbilityName, reason: string): string | undefined {
  const usual = remedies[name];
  if (usual !== tracing) return usual;
  if (/x86-64/.test(reason)) return x64;
  return /vDSO/.test(reason) ? clocks : tracing;
}

async function examineAgent(engine: Engine, image: string): Promise<Diagnosis[]> {
  const run = randomBytes(4).toString('hex');
  try {
    const agent = await startAgent({ engine, run, image, disks: true });
    try {
      const { abilities = {} as Abilities } = await agent.ask({ do: 'examine' });
      const rows = Object.entries(abilities) as [AbilityName, Ability][];
      const { canLimitCpu } = await resourcesOf(engine);
      return [
        { name: 'fault agent', ok: true, means: 'starts and answers' },
        ...byEngine.map(
          ([name, means]): Diagnosis =>
            name === 'cpu' && !canLimitCpu
              ? { name, ok: false, means: noCpuController, remedy: cpuController, world: 'docker' }
              : { name, ok: true, means, world: 'docker' },
        ),
        ...rows.map(([name, ability]): Diagnosis => {
          if ('means' in ability) return { name, ok: true, means: ability.means, world: 'docker' };
          const lacking: Diagnosis = { name, ok: false, means: ability.reason, world: 'docker' };
          const remedy = remedyFor(name, ability.reason);
          if (name in impossible) return { ...lacking, never: true };
          return remedy === undefined ? lacking : { ...lacking, remedy };
        }),
        {
          name: 'control',
          ok: true,
          means: 'a request to the node, where it is a mechanism: a slow or failing dependency',
          world: 'docker',
        },
        { name: 'membership', ok: true, means: membershipMeans, world: 'docker' },
      ];
    } finally {
      await agent.finish();
    }
  } catch (error) {
    const remedy = 'The engine must allow SYS_ADMIN, NET_ADMIN, SYS_PTRACE and the host’s process ids to a container.';
    return [{ name: 'fault agent', ok: false, means: reasonOf(error), remedy }];
  }
}

/** Exported for its test. */
export function leftovers(leavings: readonly Leaving[], cleaned: boolean): Diagnosis[] {
  const dead = leavings.filter(({ state }) => state === 'dead');
  const living = leavings.length - dead.length;
  const others = living === 0 ? '' : `; ${living} ${living === 1 ? 'run' : 'runs'} at work`;
  if (dead.length === 0) return [{ name: 'leftovers', ok: true, means: `nothing of dead runs${others}` }];
  const what = dead.map(({ run, parts }) => `${run} (${parts.length} things)`).join(', ');
  const stuck = dead.flatMap((leaving) => leaving.stuck ?? []);
  if (stuck.length > 0) {
    const remedy = 'Restart the engine: it holds on to things that no container uses any more.';
    return [{ name: 'leftovers', ok: false, means: `of ${what} something stays: ${stuck.join('; ')}`, remedy }];
  }
  return [
    cleaned
      ? { name: 'leftovers', ok: true, means: `removed what was left of ${what}${others}` }
      : {
          name: 'leftovers',
          ok: false,
          means: `left of dead runs: ${what}${others}`,
          remedy: 'Run `pitchpole doctor --clean`.',
        },
  ];
}
