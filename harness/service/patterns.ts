/** The tests of a user's service: one pattern for each combination of workload and fault. */
import { milliseconds, seconds } from '../core/model/define.ts';
import type { ClientFactory, FailurePattern, FaultPlan, Scenario } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import type { HttpClient } from './http-client.ts';

/** The part of a `Service` that decides which tests it gets. */
interface Suite {
  readonly name: string;
  readonly clients: Readonly<Record<string, ClientFactory | HttpClient>>;
  readonly faults?: readonly string[] | Readonly<Record<string, readonly (string | FaultPlan)[]>>;
  readonly checkers?: readonly Checker[];
  readonly scenario?: Partial<Scenario>;
}

const load = { concurrency: 6, rate: 100, duration: seconds(10), settle: seconds(1), observeEvery: milliseconds(250) };

/** @param services the nodes that receive faults, by service name */
export function patternsOf(suite: Suite, services: Readonly<Record<string, readonly NodeId[]>>): FailurePattern[] {
  const workloads = Object.keys(suite.clients);
  const tests = Object.entries(faultsOf(suite, Object.values(services).flat().length));
  return workloads.flatMap((workload) =>
    tests.map(([fault, plans]) =>
      patternOf(suite, workload, workloads.length > 1 ? `${workload}-${fault}` : fault, plans),
    ),
  );
}

/** Injects the fault repeatedly, with gaps in which the service must recover. */
const repeated = (nemesis: string): FaultPlan => ({
  nemesis,
  first: [seconds(1), seconds(2)],
  lasts: [seconds(1), seconds(2)],
  gap: [seconds(3), seconds(4)],
});

function faultsOf({ faults }: Suite, nodes: number): Readonly<Record<string, readonly FaultPlan[]>> {
  const chosen = faults ?? ['kill', 'pause', ...(nodes > 1 ? ['partition'] : [])];
  const byName = isList(chosen)
    ? chosen.map((fault) => [fault, fault === 'none' || fault === 'calm' ? [] : [fault]] as const)
    : Object.entries(chosen);
  return Object.fromEntries(
    byName.map(([name, plans]) => [name, plans.map((plan) => (typeof plan === 'string' ? repeated(plan) : plan))]),
  );
}

const isList = (faults: NonNullable<Suite['faults']>): faults is readonly string[] => Array.isArray(faults);

function patternOf(
  { name, clients, checkers = [], scenario }: Suite,
  workload: string,
  test: string,
  faults: readonly FaultPlan[],
): FailurePattern {
  const client = clients[workload] as ClientFactory & Partial<HttpClient>;
  const workloadOptions = {
    ...(client.actions?.includes('cas') === false ? { casShare: 0 } : {}),
    ...scenario?.workloadOptions,
  };
  return {
    id: `${name}/${test}`,
    title: faults.length === 0 ? `${name} without faults` : `${name} under ${test}`,
    card: {
      section: 'your config file',
      symptoms: `A failure means that ${name} violated a guarantee of the ${workload} workload.`,
    },
    worlds: ['docker'],
    flaws: [],
    controls: [
      {
        name: test,
        about: faults.length === 0 ? 'The workload without faults' : `The workload under ${test}`,
        scenario: { ...load, workload, faults, checkers, ...scenario, workloadOptions },
      },
    ],
  };
}
