/** Public functions that convert durations from text to numbers and then call the harness. */

import { defineService as createService } from '../harness/assembly/define-service.ts';
import {
  type Containers,
  type FaultPlanInput,
  type Replace,
  resolveContainers,
  resolveFaultPlan,
  resolveScenario,
  type ScenarioInput,
} from '../harness/core/model/inputs.ts';
import type { ClientFactory } from '../harness/core/model/target.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import { defined } from '../harness/core/util/defined.ts';
import { resolveMillis, type WithDurationText } from '../harness/core/util/duration.ts';
import { runOnce as run, type RunConfig as TestRunConfig } from '../harness/run/run.ts';
import {
  type ContainedProgram,
  type ContainedProgramOptions,
  containedProgram,
} from '../harness/service/client-program/definition.ts';
import { mistake, preview, refuseUnknownKeys } from '../harness/service/mistakes.ts';
import type { Service } from '../harness/service/service.ts';
import {
  type ClientProgramOptions,
  clientProgram as createClientProgram,
} from '../harness/worlds/process/client-program.ts';
import { checkers as builtInCheckers } from '../targets/built-ins.ts';
import type { Flaw, Target } from '../targets/catalogue/flaws.ts';
import type { FullRunResult } from '../targets/catalogue/results.ts';
import { testOf } from '../targets/catalogue/tests.ts';
import { createChecker } from '../targets/public-checkers.ts';
import { keptValues } from '../workloads/contracts/parts/workload/kept-values.ts';
import { workloadPattern } from '../workloads/contracts/parts/workload/pattern.ts';

/** A `Service` whose durations may be text. */
export type ServiceInput = Replace<
  Service,
  Containers & {
    faults: readonly string[] | Readonly<Record<string, readonly (string | FaultPlanInput)[]>>;
    scenario: Partial<ScenarioInput>;
  }
>;

/**
 * Defines a target for a service that runs in containers or in the simulator. It gets one test for each workload and fault.
 *
 * @example
 * defineService({
 *   name: 'store',
 *   nodes: 3,
 *   container: () => ({ image: 'store:1.4', ports: [8080] }),
 *   health: '/health',
 *   clients: { register: httpClient({ read, write }) },
 *   faults: ['kill', 'partition'],
 *   scenario: { duration: '30s' },
 * });
 */
export function defineService(service: ServiceInput): Target {
  const { faults, scenario, ...rest } = service;
  const containers = service.container && resolveContainers(service as Containers);
  const resolved = {
    ...rest,
    ...defined({ container: containers?.container, helpers: containers?.helpers }),
    ...defined({ faults: faults && resolveFaults(faults), scenario: scenario && resolveScenario(scenario) }),
  } as Service;
  // A status endpoint may not read the role and the term atomically, so one sample proves nothing.
  const leaderCheck = builtInCheckers['split-brain']({ signs: 2 });
  return createService(resolved, { leaderCheck, searchPattern: workloadPattern, promisedChecks: keptValues });
}

function resolveFaults(faults: NonNullable<ServiceInput['faults']>): Service['faults'] {
  if (Array.isArray(faults)) return faults;
  const resolve = (plan: string | FaultPlanInput) => (typeof plan === 'string' ? plan : resolveFaultPlan(plan));
  return Object.fromEntries(Object.entries(faults).map(([name, plans]) => [name, plans.map(resolve)]));
}

type Command = readonly [program: string, ...args: string[]];

/**
 * Creates a client that is a program in any language. It exchanges lines of JSON over standard input and output. With `container`,
 * it runs inside the run, in both worlds, and can be the `client` of a contract.
 *
 * @param command the program and its arguments. No shell is involved.
 * @example
 * clientProgram(['/client'], { container: { image: 'my-client' }, status: ['leads'] });
 */
export function clientProgram(command: Command, options: WithDurationText<ContainedProgramOptions>): ContainedProgram;
/**
 * Without `container`, the program runs on the host, and serves a workload on containers.
 *
 * @example
 * clientProgram(['python3', 'client.py'], { timeoutMs: '2s' });
 */
export function clientProgram(command: Command, options?: WithDurationText<ClientProgramOptions>): ClientFactory;
export function clientProgram(
  command: Command,
  options: WithDurationText<ClientProgramOptions> | WithDurationText<ContainedProgramOptions> = {},
): ClientFactory {
  if ('container' in options) return containedProgram(command, resolveMillis<ContainedProgramOptions>(options));
  const key = ['operations', 'hooks', 'status'].find((one) => one in options);
  if (key !== undefined)
    throw mistake(
      `\`${key}\` of \`clientProgram\` needs a \`container\`.`,
      "Add `container: { image: '…' }`, or remove it.",
    );
  return Object.assign(createClientProgram(command, resolveMillis<ClientProgramOptions>(options)), {
    programCommand: command,
    programOptions: options,
  });
}

/** The argument of `runOnce`. */
export interface RunConfig extends Omit<TestRunConfig, 'test'> {
  /** The flaw that the scenario and the signal belong to. The variant `buggy` turns on its sabotage. */
  readonly flaw?: Flaw;
  /** Which variant of the flaw `settings` describes. `flawed` means `buggy`, as in `--variant`. Default: `fixed`. */
  readonly variant?: 'buggy' | 'flawed' | 'fixed';
}

/** A record, so that the type checker notices a missing key. */
const runKeys: Readonly<Record<keyof RunConfig, 0>> = {
  target: 0,
  pattern: 0,
  flaw: 0,
  variant: 0,
  scenario: 0,
  settings: 0,
  seed: 0,
  world: 0,
  createWorld: 0,
  registries: 0,
  schedule: 0,
  script: 0,
  driver: 0,
  changed: 0,
  sourceWorld: 0,
  stalls: 0,
  boundaries: 0,
  fork: 0,
  stopEarly: 0,
  sink: 0,
  heartbeat: 0,
  rewrite: 0,
  marked: 0,
  messages: 0,
  signal: 0,
  logs: 0,
  followsVerdict: 0,
  stop: 0,
  callLog: 0,
  codeWatch: 0,
  watchEvents: 0,
  workWatch: 0,
  holdLogs: 0,
};

/** Runs one scenario on one seed, and returns its history and verdicts. */
export async function runOnce(given: Replace<RunConfig, { scenario: ScenarioInput }>): Promise<FullRunResult> {
  refuseUnknownKeys('`runOnce`', given, Object.keys(runKeys));
  const { flaw, variant = 'fixed', scenario, ...config } = given;
  if (!['buggy', 'flawed', 'fixed'].includes(variant))
    throw mistake(
      `\`runOnce\` has ${preview(variant)} as \`variant\`.`,
      "Give 'buggy' or 'fixed', and pass settings as `settings`.",
    );
  const test = flaw && testOf(flaw, variant === 'fixed' ? 'fixed' : 'buggy');
  return run({ ...config, scenario: resolveScenario(scenario), ...defined({ test }) });
}

type AcceptingText<Create> = Create extends (...args: infer Args) => infer Result
  ? (...args: { [Index in keyof Args]: WithDurationText<Args[Index]> }) => Result
  : never;

const acceptingText =
  (create: (...args: never[]) => Checker) =>
  (...args: unknown[]): Checker =>
    createChecker(
      create,
      args.map((options) => resolveMillis<object>(options as object)),
    );

/**
 * The built-in checkers by name. Each is a function that takes options and returns a `Checker`. An option whose name ends
 * in `Ms` takes milliseconds, or text such as `'2s'`. The checker of a built-in target is named `<target>/<name>`.
 *
 * @example
 * checkers.availability({ mustRecoverWithinMs: '5s' });
 */
export const checkers = Object.fromEntries(
  Object.entries(builtInCheckers).map(([name, create]) => [name, acceptingText(create)]),
) as { readonly [Name in keyof typeof builtInCheckers]: AcceptingText<(typeof builtInCheckers)[Name]> };
