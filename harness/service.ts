/**
 * A service of one's own in a few lines: what its nodes are and how a client asks them. Everything else that a target needs
 * (patterns, faults, a load) is put together here.
 *
 * It has no known bug, so there is nothing to reproduce. Each fault is a pattern of its own, which the service must hold.
 */
import { milliseconds, seconds } from './core/model/define.ts';
import type { ClientFactory, FailurePattern, FaultPlan, Scenario, System, Target } from './core/model/target.ts';
import type { NodeId, VariantSettings } from './core/model/types.ts';
import type { Checker } from './core/model/verdict.ts';
import { defined } from './core/util/defined.ts';
import { HarnessError } from './core/util/errors.ts';
import type { HttpClient } from './http-client.ts';

export interface Service extends Pick<System, 'container' | 'helpers' | 'image' | 'inspect' | 'ready'> {
  readonly name: string;
  /** How many there are, called `n1`, `n2` …, or their names (1). */
  readonly nodes?: number | readonly NodeId[];
  /** Those that clients ask, where the others stand behind them, as a database does (all). */
  readonly clientNodes?: readonly NodeId[];
  /** A path that answers with 2xx once a node serves, such as `/health`. */
  readonly health?: string;
  /** By workload: `register`, `append`, `set` … */
  readonly clients: Readonly<Record<string, ClientFactory | HttpClient>>;
  /**
   * Each a test: nemeses without options, or by a name what goes wrong at the same time: nemeses and fault plans (`kill`, `pause`,
   * and `partition` where there are several nodes). `calm` is none.
   */
  readonly faults?: readonly string[] | Readonly<Record<string, readonly (string | FaultPlan)[]>>;
  /** Beyond those of the workload, such as `checkers.limits(…)`. */
  readonly checkers?: readonly Checker[];
  /** What of the load is to be otherwise: its `rate`, its `duration`, its `workloadOptions` … */
  readonly scenario?: Partial<Scenario>;
  /** Settings that `container` and clients are given. */
  readonly reference?: VariantSettings;
}

const load = { concurrency: 6, rate: 100, duration: seconds(10), settle: seconds(1), observeEvery: milliseconds(250) };

export function defineService(service: Service): Target {
  const { name, nodes = 1, clientNodes, clients, reference = {}, health } = service;
  const names = typeof nodes === 'number' ? undefined : nodes;
  const count = typeof nodes === 'number' ? nodes : nodes.length;
  const { container, helpers, image, inspect, ready = health === undefined ? undefined : answers(health) } = service;
  const several = Object.keys(clients).length > 1;
  const all = names ?? numbered(count);
  const stranger = clientNodes?.find((node) => !all.includes(node));
  if (stranger !== undefined || clientNodes?.length === 0) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The service \`${name}\` has no node ${stranger === undefined ? 'that clients ask' : `\`${stranger}\``}.`,
      hint: `Name some of ${all.join(', ')} in \`clientNodes\`, or leave it out.`,
    });
  }
  return {
    ...{ name, kind: 'system', worlds: ['docker'], defaultNodes: count, reference, clients },
    roles: (asked) =>
      Object.fromEntries(
        (names ?? numbered(asked)).map((node) => [node, clientNodes?.includes(node) === false ? 'behind' : 'node']),
      ),
    ...(clientNodes === undefined ? {} : { clientRole: 'node' }),
    system: { container, ...defined({ helpers, image, inspect, ready }) },
    patterns: Object.keys(clients).flatMap((workload) =>
      Object.entries(faultsOf(service, count)).map(([fault, faults]) =>
        patternOf(service, workload, several ? `${workload}-${fault}` : fault, faults),
      ),
    ),
  };
}

const numbered = (count: number): readonly NodeId[] => Array.from({ length: count }, (_, index) => `n${index + 1}`);

/** One fault after the other, with time between in which the service has to recover. */
const againAndAgain = (nemesis: string): FaultPlan => ({
  nemesis,
  first: [seconds(1), seconds(2)],
  lasts: [seconds(1), seconds(2)],
  gap: [seconds(3), seconds(4)],
});

function faultsOf({ faults }: Service, nodes: number): Readonly<Record<string, readonly FaultPlan[]>> {
  const chosen = faults ?? ['kill', 'pause', ...(nodes > 1 ? ['partition'] : [])];
  const byName = isList(chosen)
    ? chosen.map((fault) => [fault, fault === 'calm' ? [] : [fault]] as const)
    : Object.entries(chosen);
  return Object.fromEntries(
    byName.map(([name, plans]) => [name, plans.map((plan) => (typeof plan === 'string' ? againAndAgain(plan) : plan))]),
  );
}

const isList = (faults: NonNullable<Service['faults']>): faults is readonly string[] => Array.isArray(faults);

function patternOf(
  { name, clients, checkers = [], scenario }: Service,
  workload: string,
  what: string,
  faults: readonly FaultPlan[],
): FailurePattern {
  const client = clients[workload] as ClientFactory & Partial<HttpClient>;
  const workloadOptions = {
    ...(client.actions?.includes('cas') === false ? { casShare: 0 } : {}),
    ...scenario?.workloadOptions,
  };
  return {
    id: `${name}/${what}`,
    title: faults.length === 0 ? `${name} without faults` : `${name} under ${what}`,
    card: { section: name, symptoms: `What the workload \`${workload}\` promises does not hold.` },
    worlds: ['docker'],
    flaws: [],
    controls: [
      {
        name: what,
        about: faults.length === 0 ? 'the load alone' : `the load, and ${what} again and again`,
        scenario: { ...load, workload, faults, checkers, ...scenario, workloadOptions },
      },
    ],
  };
}

const answers =
  (path: string) =>
  async (address: string): Promise<boolean> => {
    const response = await fetch(`http://${address}${path}`, { signal: AbortSignal.timeout(1000) });
    if (response.ok) return true;
    throw new Error(`${path} answers with HTTP ${response.status}`);
  };
