/**
 * The container checks of `pitchpole doctor`: which faults this host supports, found by trying them, and what dead runs
 * have left behind. A failed check comes with a remedy if there is one.
 */

import { randomBytes } from 'node:crypto';
import type { Capability } from '../../core/faults/faults.ts';
import { membershipMethod } from '../../core/faults/membership.ts';
import type { ImageRecipe, SystemContainer } from '../../core/model/target.ts';
import type { WorldKind } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { diskFaultKinds, diskFaults } from './agent/disk/disk-faults.ts';
import { type Abilities, type Ability, impossible } from './agent/protocol.ts';
import { type AgentLink, startAgent } from './agent-link.ts';
import { connectEngine, type Engine, reasonOf, requireEngine } from './engine/engine.ts';
import { resourcesOf } from './engine/resources.ts';
import { findRunResources, type RunResources, removeAll, sweep } from './engine/sweep.ts';
import { tryFaults } from './fault-trials.ts';
import { engineAbilities } from './faults/capabilities.ts';
import { buildImages } from './images/compose-build.ts';
import { baseImage, targetImage } from './images/images.ts';
import { requireExternalImage } from './images/pull.ts';

export interface Diagnosis {
  readonly name: string;
  readonly ok: boolean;
  /** How it works, or why it does not. */
  readonly means: string;
  /** How to fix a failed check. */
  readonly remedy?: string;
  /** Set if the finding is about a fault in this world. */
  readonly world?: WorldKind;
  /** Unsupported on every host, so not a problem with this one. */
  readonly never?: true;
  /** Only some projects need it, or this platform cannot have it, so its absence does not fail `doctor`. */
  readonly optional?: true;
}

export interface ExamineOptions {
  readonly engine?: Engine;
  /** Additional images to check: recipes to build, or references to find or pull. */
  readonly images?: readonly (ImageRecipe | string)[];
  /** The containers that use these images. As in a run, those of a Compose project are built. */
  readonly containers?: readonly SystemContainer[];
  /** Remove the leftovers of dead runs. */
  readonly clean?: boolean;
  /** Never contact an image registry. Default: the value of `PITCHPOLE_OFFLINE`. */
  readonly offline?: boolean | undefined;
  readonly progress?: (text: string) => void;
}

/** @returns one finding per requirement of a container run, in the order in which a run needs them */
export async function examineEngine(options: ExamineOptions = {}): Promise<Diagnosis[]> {
  const { images = [], containers = [], clean = false, progress, offline } = options;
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
    ({ name, version, apiVersion }) => `${name} ${version}, API ${apiVersion}`,
  );
  if (reached === undefined) return findings;
  const { engine } = reached;
  const imageOptions = { engine, progress, offline };
  const base = await attempt(
    'base image',
    () => baseImage(imageOptions),
    (reference) => reference,
  );
  const provide = async (image: string): Promise<string> => {
    if (containers.some(({ build }) => build?.compose?.image === image)) await buildImages(containers, imageOptions);
    return requireExternalImage(image, imageOptions);
  };
  for (const image of images) {
    const isReference = typeof image === 'string';
    await attempt(
      isReference ? 'image' : `image of ${image.name}`,
      () => (isReference ? provide(image) : targetImage(image, imageOptions)),
      (reference) => reference,
    );
  }
  const runs = clean ? await sweep(engine) : await findRunResources(engine);
  if (base !== undefined) findings.push(...(await examineFaults(engine, base, progress)));
  return [...findings, ...leftovers(runs, clean)];
}

const disks =
  'Enable loop devices and ext4 on the Docker host; without them, nemeses that need a dedicated disk are skipped.';
const rootless =
  'Use an engine that runs as root and may open loop devices; without them, nemeses that need a dedicated disk are skipped.';
const controller = (name: string): string =>
  `Delegate the \`${name}\` cgroup controller to your user; without it, this nemesis is skipped.`;
const queue =
  'Load the kernel modules `nfnetlink_queue` and `xt_NFQUEUE`; without them, nemeses that delay packets are skipped.';
const filters =
  'Load the kernel modules of nf_tables, `xt_statistic` and `xt_TEE`; without them, this nemesis is skipped.';
const x64 = 'This fault needs x86-64; on other architectures, this nemesis is skipped.';
const clocks =
  "Use another kernel on the Docker host: this kernel's vDSO has no room for the clock patch, so this nemesis is skipped.";
const tracing = 'The engine must allow containers to use SYS_PTRACE; without it, this nemesis is skipped.';
const unexpected = 'If this happens again on an idle machine, report it with the output of `pitchpole doctor --json`.';

const remedies: Partial<Record<Capability, string>> = {
  cpu: controller('cpu'),
  memory: controller('memory'),
  hold: queue,
  slow: queue,
  reordering: queue,
  bandwidth: queue,
  power: disks,
  'torn-write': disks,
  'crash-point': 'It needs what `disk-slow` needs; without that, `crash-point` and `crash-loop` are skipped.',
  clock: tracing,
  drift: tracing,
  ...Object.fromEntries(diskFaultKinds.map((kind) => [kind, diskFaults[kind].needs === 'disk' ? disks : tracing])),
  cut: filters,
  loss: filters,
  duplication: filters,
  reset: 'The kernel needs INET_DIAG_DESTROY; without it, resets are skipped.',
};

/** The finding about a fault. The remedy depends on why it is unsupported. Exported for its test. */
export function diagnoseFault(name: Capability, ability: Ability): Diagnosis {
  if ('means' in ability) return { name, ok: true, means: ability.means, world: 'docker' };
  const { reason } = ability;
  const unsupported: Diagnosis = { name, ok: false, means: reason, world: 'docker' };
  const remedy = remedies[name];
  if (name in impossible) return { ...unsupported, never: true };
  if (/x86-64/.test(reason)) return { ...unsupported, optional: true, remedy: x64 };
  if (/INET_DIAG_DESTROY/.test(reason)) return { ...unsupported, optional: true, ...defined({ remedy }) };
  if (/vDSO/.test(reason)) return { ...unsupported, remedy: clocks };
  if (remedy === disks && /permission denied|not permitted/i.test(reason)) return { ...unsupported, remedy: rootless };
  return { ...unsupported, ...defined({ remedy }) };
}

/** Exported for its test. */
export function agentRemedy(reason: string): string {
  if (/no response for/.test(reason)) return 'Give the engine more CPU, or stop other programs, and try again.';
  if (/socket|\.sock/i.test(reason)) return 'The engine must allow a container to mount its socket.';
  return /capabilit|permitted|denied|not allowed|namespace/i.test(reason)
    ? 'The engine must allow containers to use SYS_ADMIN, NET_ADMIN, SYS_PTRACE and the host’s PID namespace.'
    : unexpected;
}

/** A run skips the faults that the agent finds unsupported. It relies on all others, so these are also tried on containers. */
async function examineFaults(engine: Engine, image: string, progress?: (text: string) => void): Promise<Diagnosis[]> {
  const findings = await examineAgent(engine, image);
  const supported = findings.filter(({ ok }) => ok).map(({ name }) => name);
  if (supported.length === 0) return findings;
  progress?.('trying each fault on two containers');
  try {
    const failures = await tryFaults(engine, image, supported);
    const remedy = `A run with this fault would be inconclusive. ${unexpected}`;
    return findings.map((finding) => {
      const means = failures.get(finding.name);
      return means === undefined ? finding : { ...finding, ok: false, means, remedy };
    });
  } catch (error) {
    const known = findings.filter(({ ok, world }) => !ok || world === undefined);
    return [...known, { name: 'containers', ok: false, means: reasonOf(error), remedy: unexpected }];
  }
}

async function examineAgent(engine: Engine, image: string): Promise<Diagnosis[]> {
  const run = randomBytes(4).toString('hex');
  try {
    const agent = await startAgent({ engine, run, image, disks: true });
    try {
      const abilities = {
        ...engineAbilities(await resourcesOf(engine)),
        ...(await agent.ask({ do: 'examine' })).abilities,
        control: { means: 'a request to a mechanism’s node, which simulates a slow or failing dependency' },
        membership: { means: membershipMethod },
      };
      return [
        { name: 'fault agent', ok: true, means: 'starts and responds' },
        ...Object.entries(abilities).map(([name, ability]) => diagnoseFault(name as Capability, ability)),
        await examineCalls(agent),
        await examineCrashStates(agent, abilities),
      ];
    } finally {
      await agent.finish();
      await removeAll(engine, run);
    }
  } catch (error) {
    const means = reasonOf(error);
    return [{ name: 'fault agent', ok: false, means, remedy: agentRemedy(means) }];
  }
}

/** Exported for its test. */
export async function examineCrashStates(
  agent: Pick<AgentLink, 'ask'>,
  { 'disk-slow': tracer, power }: Partial<Abilities>,
): Promise<Diagnosis> {
  const row = { name: 'crash-states', world: 'docker' } as const;
  const lacking = (means: string, remedy: string): Diagnosis => ({ ...row, ok: false, optional: true, means, remedy });
  if (tracer !== undefined && 'reason' in tracer)
    return lacking(tracer.reason, 'It needs x86-64 and SYS_PTRACE; without them, this pattern is skipped.');
  if (power !== undefined && 'reason' in power)
    return lacking(power.reason, 'It needs loop devices and ext4; without them, its findings stay suspicions.');
  return agent.ask({ do: 'examine-xfs' }).then(
    () => ({
      ...row,
      ok: true,
      means: 'ptrace records file operations, and ext4 and XFS on a loop device repeat a failure',
    }),
    (error: unknown) =>
      lacking(
        reasonOf(error),
        'Load the kernel module `xfs`; without it, what ext4 does not repeat stays a suspicion.',
      ),
  );
}

function examineCalls(agent: AgentLink): Promise<Diagnosis> {
  const row = { name: 'calls', world: 'docker' } as const;
  const means = 'a packet socket on the run’s bridge records them, and NFQUEUE traps them';
  const remedy =
    'The kernel needs packet sockets, `nfnetlink_queue` and `xt_NFQUEUE`; without them, reports show no calls and `pitchpole crash` cannot test a service.';
  return agent.ask({ do: 'examine-calls' }).then(
    () => ({ ...row, ok: true, means }),
    (error: unknown) => ({ ...row, ok: false, means: reasonOf(error), remedy }),
  );
}

/** Exported for its test. */
export function leftovers(runs: readonly RunResources[], cleaned: boolean): Diagnosis[] {
  const dead = runs.filter(({ state }) => state === 'dead');
  const activeCount = runs.length - dead.length;
  const others = activeCount === 0 ? '' : `; ${activeCount} ${activeCount === 1 ? 'run' : 'runs'} in progress`;
  if (dead.length === 0) return [{ name: 'leftovers', ok: true, means: `none from dead runs${others}` }];
  const summary = dead.map(({ run, parts }) => `${run} (${parts.length} resources)`).join(', ');
  const stuck = dead.flatMap((run) => run.stuck ?? []);
  if (stuck.length > 0) {
    const remedy = 'Restart the engine: it is holding resources that no container uses.';
    return [{ name: 'leftovers', ok: false, means: `could not remove all of ${summary}: ${stuck.join('; ')}`, remedy }];
  }
  return [
    cleaned
      ? { name: 'leftovers', ok: true, means: `removed the leftovers of ${summary}${others}` }
      : {
          name: 'leftovers',
          ok: false,
          means: `left by dead runs: ${summary}${others}`,
          remedy: 'Run `pitchpole doctor --clean`.',
        },
  ];
}
