/** The tests that a service gets from `implements`. */

import type { Pattern } from '../core/model/target.ts';
import { defined } from '../core/util/defined.ts';
import { crashStatesOf, whyInapplicable } from '../crash-states/pattern.ts';
import type { ContractService, ContractTests } from '../service/contracts/contract.ts';
import type { Store } from '../service/contracts/store.ts';
import { mistake } from '../service/mistakes.ts';
import type { Service } from '../service/service.ts';

/** A pattern is called `kv/split-brain`, or `kv/consensus-split-brain` if another test of the service has that name. */
export function testsOfContracts(
  service: ContractService,
  others: readonly Pattern[],
): ContractTests & { readonly optionalPatterns: readonly Pattern[] } {
  const all = service.contracts.map((contract) => contract.testsFor(service));
  const patterns = all.flatMap((tests) => tests.patterns);
  const isShared = (pattern: Pattern): boolean =>
    patterns.some((other) => other !== pattern && other.id === pattern.id) ||
    others.some(({ id }) => id === `${service.name}/${pattern.id}`);
  const named = patterns.map((pattern) => ({
    ...pattern,
    id: `${service.name}/${isShared(pattern) ? `${pattern.contract?.mechanism}-` : ''}${pattern.id}`,
  }));
  const stores = all.flatMap(({ store }) => store ?? []);
  const applicable = stores.filter((store) => whyInapplicable(service, store) === undefined);
  const needsPrefix = stores.length > 1 || others.some(({ id }) => id === `${service.name}/crash-states`);
  const crashStates = (store: Store) => crashStatesOf(service, store, needsPrefix ? `${store.mechanism}-` : '');
  return {
    patterns: [...named, ...applicable.map(crashStates)],
    optionalPatterns: stores.filter((store) => !applicable.includes(store)).map(crashStates),
    workloads: all.flatMap(({ workloads }) => workloads),
    clients: Object.fromEntries(all.flatMap(({ clients }) => Object.entries(clients))),
  };
}

/** @throws HarnessError for an option that no test would honour, because a contract brings its own load and faults */
export function sharedWithContracts(service: Service): ContractService['scenario'] {
  const { faults, checkers = [], accept, actions, clients } = service;
  const { recoverWithin, ...load } = service.scenario ?? {};
  const [unused] = [...(faults === undefined ? [] : ['faults']), ...Object.keys(load).map((key) => `scenario.${key}`)];
  if (unused !== undefined && actions === undefined && clients === undefined) {
    throw mistake(
      `\`${unused}\` does not apply to \`implements\`, which takes its load and faults from the promises.`,
      'Remove it, or add `clients` or `actions` for tests of your own.',
    );
  }
  return { checkers, ...defined({ recoverWithin, acceptedCrashes: accept?.crashes }) };
}
