/** The test `generated` of each workload in `clients`. The search itself is in `workloads`, which the harness cannot import. */

import { containerChangeNames } from '../core/model/stack/container.ts';
import type { Pattern, Scenario } from '../core/model/target.ts';
import { mistake } from '../service/mistakes.ts';
import { promisesMadeBy, type SearchedService } from '../service/promises.ts';
import type { Service } from '../service/service.ts';
import { loadScenarioOf, type TestedService, testNameOf } from './load-tests.ts';

/** Turns the scenario of a workload without faults into the pattern that searches with it. */
export type SearchPattern = (service: SearchedService, load: Scenario) => Omit<Pattern, 'id' | 'worlds'>;

/** The generator may go this fast, and the search decides how much of that is used. */
const highestRate = 1000;
/** A node that hangs holds up only its own clients. */
const clientsPerNode = 4;
const leastClients = 8;

/** @throws HarnessError for a promise that no test would honour */
export function searchTestsOf(
  service: Service,
  tested: TestedService,
  layout: Pick<SearchedService, 'nodes' | 'clientNodes' | 'groups' | 'tolerates'>,
  patternOf: SearchPattern,
): Pattern[] {
  const [promise] = promisesMadeBy(service);
  if (promise === undefined) return [];
  const workloads = Object.keys(service.clients ?? {});
  if (workloads.length === 0) {
    throw mistake(
      `\`${promise}\` of a service applies only to its \`clients\`.`,
      service.implements === undefined ? 'Add `clients`, or remove it.' : "Move it into the contract's options.",
    );
  }
  if (Object.hasOwn(service.faults ?? {}, 'generated'))
    throw mistake('`faults` has a test called `generated`, as the search is.', 'Give that test another name.');
  const changes = containerChangeNames.filter((name) => service[name] !== undefined);
  const searched = { ...layout, promises: service, changes, hooks: Object.keys(service.hooks ?? {}) };
  const concurrency = Math.max(leastClients, clientsPerNode * layout.clientNodes.length);
  // The search aims its reads by itself.
  const plan = { concurrency, rate: highestRate, faults: [], duration: 0, aimsReads: false };
  return workloads.map((workload) => ({
    ...patternOf(searched, loadScenarioOf(tested, workload, plan)),
    id: `${service.name}/${testNameOf(tested, workload, 'generated')}`,
    worlds: tested.worlds,
  }));
}

/** Says how a service with `clients` gets the search. Undefined if it has one. */
export function searchHintFor({ name, clients, survives, implements: contracts }: Service): string | undefined {
  if (clients === undefined || survives !== undefined || contracts !== undefined) return undefined;
  return `To search ${name} with mixed faults, tell \`defineService\` what it \`survives\`, such as 'kill', and for a cluster its \`electionTimeout\`.`;
}
