/** The tests of a user's service: one pattern for each combination of workload and fault. */

import { mapValues } from 'es-toolkit';
import { nemesesOf } from '../core/faults/fault-plan.ts';
import { actionsWorkload } from '../core/measure/application.ts';
import { failedOver } from '../core/measure/failovers.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import { hookFault } from '../core/model/steps.ts';
import type { ClientFactory, FaultPlan, FaultRule, Pattern, Range, Scenario, System } from '../core/model/target.ts';
import type { JsonObject, Nanos, NodeId, VariantSettings, WorldKind } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import { parseDuration } from '../core/util/duration.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { Accepted } from '../service/accept.ts';
import { hookRules, hooksWorked, memberHooks, type ServiceHooks } from '../service/hooks.ts';
import type { HttpClient } from '../service/http/client.ts';
import type { ServicePromises } from '../service/promises.ts';
import type { SelfContainedClient } from '../service/self-contained-client.ts';

/** The part of a `Service` that decides which tests it gets. */
export interface TestedService
  extends Pick<System, 'container' | 'helpers'>,
    Pick<ServicePromises, 'survives' | 'electionTimeout'> {
  readonly name: string;
  readonly worlds: readonly WorldKind[];
  readonly clients: Readonly<Record<string, ClientFactory | HttpClient>>;
  readonly faults?: readonly string[] | Readonly<Record<string, readonly (string | FaultPlan)[]>>;
  readonly hooks?: ServiceHooks;
  readonly checkers?: readonly Checker[];
  readonly scenario?: Partial<Scenario>;
  readonly reference?: VariantSettings;
  readonly accept?: Accepted;
  readonly inspect?: unknown;
  readonly leads?: unknown;
  /** Added if the service has `leads`, unless it has a checker of the same name. */
  readonly leaderCheck?: Checker | undefined;
  /** The checkers that `survives` adds to the tests of a workload. */
  promisedChecks?(scenario: Scenario): readonly Checker[];
}

interface Test {
  readonly faults: readonly FaultPlan[];
  /** Long enough for each kind of fault in the plan. */
  readonly duration: Nanos;
  /** Whether it is inconclusive unless another node takes over. Default: false. */
  readonly needsFailover?: boolean;
}

interface Plan extends Test, Pick<Scenario, 'concurrency' | 'rate'> {
  readonly aimsReads: boolean;
}

const load = {
  settle: seconds(1),
  recoverWithin: seconds(60),
  failover: true,
  checkCoverage: true,
};
const usualDuration = seconds(10);

/** @param services the nodes that receive faults, by service name */
export function patternsOf(service: TestedService, services: Readonly<Record<string, readonly NodeId[]>>): Pattern[] {
  const workloads = Object.keys(service.clients);
  const nodes = Object.values(services).flat();
  const tests = Object.entries(testsOf(service, nodes));
  // Every node that serves clients needs one of its own, and one more for aimed reads.
  const clientsOf = (workload: string): number =>
    Math.max(6, nodes.length) + (aimsReads(service, workload) ? nodes.length : 0);
  return workloads.flatMap((workload) =>
    tests.map(([name, test]) =>
      patternOf(service, workload, testNameOf(service, workload, name), {
        concurrency: clientsOf(workload),
        ...test,
        // An action costs more than a read or a write, may be sent twice, and often leaves work for a queue.
        rate: workload === actionsWorkload(service.name) ? 50 : 100,
        aimsReads: aimsReads(service, workload),
      }),
    ),
  );
}

/** Begins with the workload if there are several. That of a service's actions is called `<service>/actions`. */
export const testNameOf = ({ clients }: TestedService, workload: string, test: string): string =>
  Object.keys(clients).length > 1 ? `${workload.split('/').at(-1)}-${test}` : test;

function aimsReads({ scenario }: TestedService, workload: string): boolean {
  const { readShare, aimedReads = readShare !== 0 } = scenario?.workloadOptions ?? {};
  return aimedReads === true && ['register', 'lin-kv', 'append', 'set'].includes(workload);
}

function checkersOf({ checkers = [], scenario, leads, leaderCheck }: TestedService): readonly Checker[] {
  const own = withDefaults(scenario?.checkers ?? [], checkers);
  if (leads === undefined || leaderCheck === undefined || scenario?.observeEvery === 0) return own;
  return withDefaults(own, [leaderCheck]);
}

/** A checker replaces the default of the same name. */
const withDefaults = (checkers: readonly Checker[], defaults: readonly Checker[]): readonly Checker[] => [
  ...checkers,
  ...defaults.filter(({ name }) => !checkers.some((checker) => checker.name === name)),
];

function testsOf(service: TestedService, nodes: readonly NodeId[]): Readonly<Record<string, Test>> {
  const hasLinks = nodes.length > 1 || hasHelpers(service, nodes);
  const isStore = Object.keys(service.clients).some((workload) => aimsReads(service, workload));
  const takeover = isStore && service.leads !== undefined && nodes.length > 1 ? ['takeover'] : [];
  const { faults = ['none', 'kill', 'pause', ...(hasLinks ? ['partition', 'links'] : []), ...takeover] } = service;
  const rounds = roundsOf(service, nodes.length);
  const promisesFailover = service.electionTimeout !== undefined && nodes.length >= 3;
  const isForSearch = (hook: string): boolean => service.survives !== undefined && memberHooks.includes(hook);
  const hookNames = Object.keys(service.hooks ?? {}).filter((hook) => !isForSearch(hook));
  const hooks: FaultPlan | undefined = hookNames.length === 0 ? undefined : { parallel: hookRules(hookNames) };
  const testOf = (name: string): Test => {
    if (name === 'none') return { faults: [], duration: usualDuration };
    if (name === 'hooks' && hooks !== undefined) return { faults: [hooks], duration: usualDuration };
    if (name === 'takeover') return slowTakeovers(keepsData(service, nodes));
    const round = Object.hasOwn(rounds, name) ? rounds[name] : undefined;
    return round === undefined
      ? { faults: [repeated(name)], duration: usualDuration }
      : { ...inRounds(round), needsFailover: promisesFailover && round.some(hitsLeader) };
  };
  if (isList(faults)) {
    const tests = Object.fromEntries(faults.map((name) => [name, testOf(name)]));
    if (service.faults !== undefined || hooks === undefined) return tests;
    // What a compaction or a snapshot has lost often shows only after a restart.
    return { ...tests, hooks: { faults: [hooks, repeated('kill')], duration: usualDuration } };
  }
  // Faults that run together keep longer gaps, or the system would never be free of them.
  const together = (plan: string | FaultPlan): FaultPlan => {
    if (typeof plan !== 'string') return plan;
    if (plan === 'takeover' || plan === 'hooks') return testOf(plan).faults[0] as FaultPlan;
    const onLinks = plan === 'partition' || plan === 'links' ? rounds[plan] : undefined;
    return onLinks === undefined ? repeated(plan) : (inRounds(onLinks).faults[0] as FaultPlan);
  };
  return mapValues(faults, (plans) => ({ faults: plans.map(together), duration: usualDuration }));
}

const isList = (faults: NonNullable<TestedService['faults']>): faults is readonly string[] => Array.isArray(faults);

/** Whether a helper keeps running, as a database does. */
const hasHelpers = ({ helpers, reference = {} }: TestedService, nodes: readonly NodeId[]): boolean =>
  unlessInvalid(() => Object.values(helpers?.(nodes, reference) ?? {}).some(({ once }) => once !== true));

const keepsData = ({ container, reference = {} }: TestedService, nodes: readonly NodeId[]): boolean =>
  unlessInvalid(() => nodes.every((node) => container(node, nodes, reference).dataFolder !== undefined));

/** An invalid Compose file is reported when a test of it runs. */
function unlessInvalid(holds: () => boolean): boolean {
  try {
    return holds();
  } catch (error) {
    if (error instanceof HarnessError) return false;
    throw error;
  }
}

/** Injects the fault repeatedly, with gaps in which the service must recover. */
const repeated = (nemesis: string): FaultPlan => ({
  nemesis,
  first: [seconds(1), seconds(2)],
  lasts: [seconds(1), seconds(2)],
  gap: [seconds(3), seconds(4)],
});

type TimedFault = FaultRule & { readonly lasts: Range };

const step = (nemesis: string, options: JsonObject, lasts: Range = [seconds(1), seconds(2)]): TimedFault => ({
  nemesis,
  options,
  lasts,
});

const electionTimeoutOf = ({ electionTimeout }: TestedService): Nanos =>
  (typeof electionTimeout === 'string' && parseDuration(electionTimeout)) || 0;

/** The faults of the standard tests. `next` and `peers` are resolved during the run (`harness/run/sequence/rotation.ts`). */
function roundsOf(service: TestedService, nodes: number): Readonly<Record<string, readonly TimedFault[]>> {
  const { leads, scenario } = service;
  // Raft draws up to twice its timeout, and a vote may split. The least is longer than common timeouts.
  const timeout = electionTimeoutOf(service);
  const election: Range = [Math.max(seconds(3), 2.5 * timeout), Math.max(seconds(4), 3 * timeout)];
  const brief: Range = [seconds(1), milliseconds(1500)];
  const onLeader = (nemesis: string, options: JsonObject): TimedFault[] =>
    leads === undefined || nodes < 2
      ? []
      : [step(nemesis, { ...options, patienceMs: Math.max(10_000, election[1] / 1e6) }, election)];
  const onEachService = (nemesis: string): TimedFault[] => [
    ...onLeader(nemesis, { target: 'primary' }),
    step(nemesis, { target: 'next' }),
  ];
  const links = [
    // Jitter lets requests overtake each other, which exposes races. A longer delay would only leave fewer requests to race.
    step('slow', { between: 'next', meanMs: 30, jitterMs: 30 }, [seconds(2), milliseconds(2500)]),
    step('reset', { between: 'next' }, brief),
    step('loss', { between: 'next' }, brief),
  ];
  // Services and peers can take turns only if faults wait for each other.
  if (scenario?.recoverWithin === 0) return { links };
  const shapes = [
    step('partition', { shape: 'isolate-random', role: 'peers', node: 'next' }, election),
    step('partition', { shape: 'bridge', role: 'peers' }, [seconds(2), seconds(3)]),
    step('partition', { shape: 'majorities-ring', role: 'peers' }, [seconds(2), seconds(3)]),
  ];
  return {
    kill: onEachService('kill'),
    pause: onEachService('pause'),
    partition: [
      ...onLeader('partition', { shape: 'isolate-primary' }),
      step('partition', { between: 'next' }),
      step('partition', { between: 'next', direction: 'replies' }),
      ...shapes.slice(0, nodes - 1),
    ],
    links,
  };
}

const hitsLeader = ({ options }: TimedFault): boolean =>
  options?.target === 'primary' || options?.shape === 'isolate-primary';

/** A new leader is furthest behind after a restart of all nodes, but a system that keeps its data in memory need not survive that. */
function slowTakeovers(mayRestartAll: boolean): Test {
  const takeover = (target: string): FaultPlan => ({
    nemesis: 'slow-takeover',
    options: { target, patienceMs: 30_000 },
    first: seconds(1),
    lasts: milliseconds(200),
  });
  const targets = mayRestartAll ? ['all', 'primary', 'all'] : ['primary', 'primary', 'primary'];
  return { faults: [{ sequence: targets.map(takeover) }], duration: seconds(5) };
}

/** Repeats the steps one at a time. The gaps can be short, because they begin only when the service has recovered. */
function inRounds(steps: readonly TimedFault[]): Test {
  const [baseline, gap] = [seconds(1), [milliseconds(300), milliseconds(700)] as const];
  const longestRound = steps.reduce((sum, { lasts }) => sum + gap[1] + lasts[1], 0);
  const round = { sequence: steps.map((fault) => ({ ...fault, first: gap })) };
  return {
    faults: [{ at: baseline, of: { every: seconds(1), of: round } }],
    duration: Math.max(usualDuration, baseline + longestRound),
  };
}

export function loadScenarioOf(
  service: TestedService,
  workload: string,
  { aimsReads, needsFailover, ...plan }: Plan,
): Scenario {
  const { clients, inspect, scenario, accept } = service;
  const client = clients[workload] as ClientFactory & Partial<HttpClient & SelfContainedClient>;
  const workloadOptions = {
    ...client.workloadOptions,
    ...(client.actions?.includes('cas') === false ? { casShare: 0 } : {}),
    ...(aimsReads ? { aimedReads: true } : {}),
    ...scenario?.workloadOptions,
  };
  // Without `inspect`, a sample only shows that the node is up.
  const observeEvery = Math.max(
    inspect === undefined ? seconds(1) : milliseconds(250),
    electionTimeoutOf(service) / 20,
  );
  const callsHooks = plan.faults.flatMap(nemesesOf).includes(hookFault);
  return {
    ...load,
    ...plan,
    observeEvery,
    workload,
    acceptedCrashes: accept?.crashes ?? [],
    ...scenario,
    checkers: [...checkersOf(service), ...(callsHooks ? [hooksWorked] : []), ...(needsFailover ? [failedOver] : [])],
    workloadOptions,
  };
}

function patternOf(service: TestedService, workload: string, test: string, plan: Plan): Pattern {
  const { name, worlds } = service;
  const isBaseline = plan.faults.length === 0;
  const scenario = loadScenarioOf(service, workload, plan);
  return {
    id: `${name}/${test}`,
    title: isBaseline ? `${name} without faults` : `${name} under ${test}`,
    card: {
      section: 'your config file',
      symptoms: `A failure means that ${name} violated a guarantee of the ${workload} workload.`,
    },
    worlds,
    controls: [
      {
        name: test,
        about: isBaseline ? 'The workload without faults' : `The workload under ${test}`,
        scenario: { ...scenario, checkers: withDefaults(scenario.checkers, service.promisedChecks?.(scenario) ?? []) },
      },
    ],
  };
}
