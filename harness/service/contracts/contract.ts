/** What `implements` takes. The contracts themselves are in `workloads/contracts`. */

import type { ResolvedStub } from '../../core/model/stack/stub.ts';
import type { ClientFactory, Pattern, Scenario, Workload } from '../../core/model/target.ts';
import type { NodeId, WorldKind } from '../../core/model/types.ts';
import type { NodeGroup } from '../../core/search/groups.ts';
import type { Tolerance } from '../../core/search/tolerances.ts';
import type { ProgramDefinition } from '../client-program/definition.ts';
import type { HttpOptions } from '../http/session.ts';
import { mistake, preview } from '../mistakes.ts';
import type { Store } from './store.ts';

/** A mechanism with a service's operations, promises and hooks. Create one with a function such as `consensus` or `lock`. */
export interface Contract {
  readonly mechanism: string;
  /** The promises that were made, with durations in nanoseconds. */
  readonly promises: Readonly<Record<string, unknown>>;
  /** Only if a `module` can implement it. */
  readonly module?: ModuleNeeds;
  /** Only if its `client` is a program. */
  readonly clientProgram?: ProgramDefinition;
  /** Adapts the mechanism's scenarios to a service. */
  testsFor(service: ContractService): ContractTests;
}

/** The functions that a module exports for a contract, and the stubs that they are given. */
export interface ModuleNeeds {
  readonly required: readonly string[];
  readonly optional: readonly string[];
  readonly dependencies: readonly { readonly target: string; readonly route?: string }[];
}

/** What a contract knows about its service. */
export interface ContractService {
  readonly name: string;
  readonly worlds: readonly WorldKind[];
  readonly nodes: readonly NodeId[];
  readonly clientNodes: readonly NodeId[];
  /** Default: none were given. */
  readonly groups?: readonly NodeGroup[];
  /** Whether other containers or programs run beside `nodes`. */
  hasHelpers?(): boolean;
  readonly hasLeads: boolean;
  /** Which of `upgrade` and `newMember` it has. Default: none. */
  readonly changes?: readonly string[];
  /** Default: nothing. */
  readonly tolerates?: readonly Tolerance[];
  readonly http: HttpOptions;
  readonly stubs: readonly ResolvedStub[];
  /** The operations and hooks of its `module`, if it has one. */
  readonly moduleExports?: readonly string[];
  /** All of its contracts. One mechanism may change what another can be seen to do. */
  readonly contracts: readonly Contract[];
  /** What the service sets for each of its tests. */
  readonly scenario: Pick<Scenario, 'checkers' | 'acceptedCrashes' | 'recoverWithin' | 'nodes'>;
}

export interface ContractTests {
  /** Their IDs lack the name of the service. */
  readonly patterns: readonly Pattern[];
  readonly workloads: readonly Workload[];
  readonly clients: Readonly<Record<string, ClientFactory>>;
  /** Only if the mechanism keeps data on one node. */
  readonly store?: Store;
}

/** @throws HarnessError unless each is a contract for another mechanism */
export function contractsOf(given: Contract | readonly Contract[] | undefined): readonly Contract[] {
  const contracts = given === undefined ? [] : [given].flat();
  if (given !== undefined && (contracts.length === 0 || contracts.some((one) => typeof one?.testsFor !== 'function'))) {
    throw mistake(
      `\`implements\` needs a contract, not ${typeof given === 'function' ? 'a function' : preview(given)}.`,
      "Import the mechanism's function and call it: `implements: consensus({ … })`. `pitchpole new <name> --implements <mechanism>` writes an example.",
    );
  }
  const repeated = contracts.map(({ mechanism }) => mechanism).find((name, index, all) => all.indexOf(name) < index);
  if (repeated === undefined) return contracts;
  throw mistake(`\`implements\` lists ${repeated} twice.`, 'Define a second service for the other one.');
}
