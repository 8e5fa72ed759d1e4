import type { ClientFactory, FaultPlan, Scenario, System } from '../core/model/target.ts';
import type { VariantSettings } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import type { Accepted } from './accept.ts';
import type { Actions } from './actions/action.ts';
import type { Contract } from './contracts/contract.ts';
import type { ServiceGroups } from './groups.ts';
import type { ServiceHooks } from './hooks.ts';
import type { HttpClient } from './http/client.ts';
import type { HttpOptions } from './http/session.ts';
import type { Invariant } from './invariants/invariant.ts';
import type { ServiceModule } from './modules/module.ts';
import type { ServiceNodes } from './nodes.ts';
import type { ServicePrograms } from './programs.ts';
import type { ServicePromises } from './promises.ts';
import type { ServiceRedeployment } from './redeployment.ts';
import type { ServiceStatus } from './status.ts';
import type { Stub } from './stubs/stubs.ts';
import type { ServiceTolerances } from './tolerances.ts';
import type { Users } from './users/login.ts';
import type { UserContext } from './users/visitors.ts';

export interface Service
  extends Partial<Pick<System, 'container' | 'helpers' | 'image'>>,
    ServiceNodes,
    ServiceStatus,
    ServiceRedeployment,
    ServiceTolerances,
    ServicePromises {
  /** The first part of the IDs of its tests, as in `shop/kill`. */
  readonly name: string;
  /**
   * What the simulator runs for each service: `{ api: './src/main.ts' }`. With a Compose file, list only the services whose
   * command or image does not tell. Without containers, list all of them: the service then runs only in the simulator.
   * A function receives the run's settings. The nodes and their ports are those that it returns for `reference`.
   */
  readonly programs?: ServicePrograms | ((variant: VariantSettings) => ServicePrograms);
  /**
   * A Node.js file that exports the operations of `implements`, in place of a server and a `client`: `'./limiter.ts'`. It runs only in
   * the simulator, as the node `module`, and starts after any `programs`. A string is relative to the working directory.
   */
  readonly module?: string | URL | ServiceModule;
  /** The mechanisms that the service implements, such as `consensus({ … })`. It gets a test for each of their failure patterns. */
  readonly implements?: Contract | readonly Contract[];
  /**
   * The parts of a deployment by name, for the search of `replication` or of a workload. The first keeps the data. The others support it,
   * such as its etcd, its Sentinels or its proxies. Each node is in one. Default: one group.
   *
   * @example groups: { db: { nodes: ['db1', 'db2'], quorum: 1 }, etcd: { nodes: ['e1', 'e2', 'e3'] } }
   */
  readonly groups?: ServiceGroups;
  /** What the application's users do, by name. Together with `invariants`, they are one workload. */
  readonly actions?: Actions;
  /**
   * A command whose requests `races` and `all-or-nothing` test, in place of `actions`: `'npm test'` for a shell, or `['npm', 'test']`.
   * It runs in the working directory, and reaches the containers at their published ports or at `$BASE_URL`.
   */
  readonly suite?: string | readonly string[];
  /** What must be true whatever the actions and faults were. */
  readonly invariants?: readonly Invariant[];
  /** Answer in place of outside providers, by host name. An invariant reads their requests with `stub(host)`. */
  readonly stubs?: Readonly<Record<string, Stub>>;
  /** Errors and crashes that are normal for this service: `{ statuses: { order: [503] }, crashes: ['worker'] }`. */
  readonly accept?: Accepted;
  /** Runs once before the load, for example to create accounts. Actions, reads and logins get its result as `data`. */
  setup?(context: UserContext): Promise<unknown>;
  /** The users who send the requests of actions, each with a login and cookies. Default: each request or flow is anonymous. */
  readonly users?: Users;
  /** Options for the requests of actions, invariants, `setup` and contracts. An `httpClient` in `clients` has its own. */
  readonly http?: HttpOptions;
  /** A client for each built-in or custom workload to run, such as `register`, `append` or `set`. */
  readonly clients?: Readonly<Record<string, ClientFactory | HttpClient>>;
  /**
   * One test for each entry. Give a list of nemeses, or map a test's name to the nemeses and fault plans that run together in it.
   * `none` is a test without faults. Default: tests that cover every service and every link that carries traffic.
   */
  readonly faults?: readonly string[] | Readonly<Record<string, readonly (string | FaultPlan)[]>>;
  /**
   * What an operator does during the load of `actions` or `clients`: `{ compact: ({ post }) => post('/compact') }`. The fault `hooks`
   * calls them again and again. By default, one more test runs it together with `kill`. With `survives`, the search calls them too, and
   * only it calls `transfer`, `leave` and `join`.
   */
  readonly hooks?: ServiceHooks;
  /** Checkers in addition to the workload's. One of the same name in `scenario.checkers` takes its place. */
  readonly checkers?: readonly Checker[];
  /**
   * Record the calls between the containers, such as SQL statements with their values, for the report. Without them,
   * `races`, `all-or-nothing` and `pitchpole crash` cannot run. Default: true.
   */
  readonly recordCalls?: boolean;
  /** Overrides for every test under load, including `none`, such as `rate`, `duration` and `workloadOptions`. */
  readonly scenario?: Partial<Scenario>;
  /** Settings that are passed to `container`, to `helpers`, to `programs` and to the clients. `--set name=value` changes one. */
  readonly reference?: VariantSettings;
}
