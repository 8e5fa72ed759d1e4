/**
 * Builds a target for the user's own service from its containers or programs, and its clients. The service has no known bug to
 * reproduce, so each combination of workload and fault becomes a pattern that it must pass.
 */

import { actionsWorkload } from '../core/measure/application.ts';
import type { SystemContainer } from '../core/model/container.ts';
import type { ClientFactory, Connection, FaultPlan, Scenario, System, Target } from '../core/model/target.ts';
import type { NodeId, VariantSettings, WorldKind } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import { defined } from '../core/util/defined.ts';
import { recordedClient } from '../points/recorded/client.ts';
import { withPointTests } from '../points/tests.ts';
import { type Accepted, validateAccepted } from './accept.ts';
import { type Actions, resolveActions } from './actions/action.ts';
import { clientOf, settingsOf } from './actions/client.ts';
import { isFlow } from './actions/flow.ts';
import { applicationOfSuite } from './actions/suite.ts';
import { logInAll, setUp, tryOut } from './actions/trial.ts';
import { type Application, assembled, workloadOf } from './actions/workload.ts';
import { withLogicalDecoding } from './changes/postgres.ts';
import { type Contract, type ContractService, contractsOf, testsOfContracts } from './contracts/contract.ts';
import { type ServiceHooks, validateHooks, withHooks } from './hooks.ts';
import type { HttpClient } from './http-client.ts';
import type { HttpOptions } from './http-session.ts';
import type { Invariant } from './invariants/invariant.ts';
import { mistake, preview, refuseUnknownKeys } from './mistakes.ts';
import { checkExports } from './modules/check-exports.ts';
import { resolveModule, type ServiceModule } from './modules/module.ts';
import { layoutOf, type ServiceNodes } from './nodes.ts';
import { patternsOf } from './patterns.ts';
import { layoutOfPrograms, type Programs, resolvePrograms, type ServicePrograms } from './programs.ts';
import { tryRead, withShapeCheck } from './read-shapes.ts';
import { type ServiceStatus, statusHooks } from './status.ts';
import { withStorePort } from './stores/find.ts';
import { resolveStubs, type Stub } from './stubs.ts';
import { type Users, validateUsers } from './users/login.ts';
import type { UserContext } from './users/visitors.ts';

export interface Service extends Partial<Pick<System, 'container' | 'helpers' | 'image'>>, ServiceNodes, ServiceStatus {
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
   * calls them again and again. By default, one more test runs it together with `kill`.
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

/** A record, so that the type checker notices a missing key. `composeFile` provides `services`. */
const serviceKeys: Readonly<Record<keyof Service | 'services', 0>> = {
  name: 0,
  nodes: 0,
  clientNodes: 0,
  container: 0,
  helpers: 0,
  image: 0,
  programs: 0,
  module: 0,
  replicas: 0,
  describe: 0,
  services: 0,
  health: 0,
  ready: 0,
  inspect: 0,
  leads: 0,
  formed: 0,
  assemble: 0,
  implements: 0,
  actions: 0,
  suite: 0,
  invariants: 0,
  stubs: 0,
  accept: 0,
  setup: 0,
  users: 0,
  http: 0,
  clients: 0,
  faults: 0,
  hooks: 0,
  checkers: 0,
  recordCalls: 0,
  scenario: 0,
  reference: 0,
};
const scenarioKeys: Readonly<Record<Exclude<keyof Scenario, 'steps'>, 0>> = {
  nodes: 0,
  workload: 0,
  workloadOptions: 0,
  concurrency: 0,
  rate: 0,
  duration: 0,
  settle: 0,
  observeEvery: 0,
  rules: 0,
  faults: 0,
  liveness: 0,
  recoverWithin: 0,
  failover: 0,
  checkCoverage: 0,
  acceptedCrashes: 0,
  leastSuccess: 0,
  checkers: 0,
  settings: 0,
  varied: 0,
};

/**
 * Defines a target for a service that runs in containers, in the simulator, or in both.
 *
 * @param leaderCheck the checker that `leads` turns on
 */
export function defineService(definition: Service, leaderCheck?: Checker): Target & { readonly definition: Service } {
  refuseUnknownKeys('`defineService`', definition, Object.keys(serviceKeys));
  const module = resolveModule(definition);
  const expanded = module?.service ?? definition;
  const programs = programsOf(expanded);
  const service = withContainers(expanded, programs?.(definition.reference ?? {}));
  const { name, container, helpers, image, setup, users, recordCalls = true, reference = {} } = service;
  const worlds = worldsOf(definition);
  refuseUnknownKeys('`scenario`', service.scenario ?? {}, Object.keys(scenarioKeys));
  if (typeof recordCalls !== 'boolean') {
    throw mistake(
      `\`recordCalls\` must be true or false, not ${preview(recordCalls)}.`,
      'Leave it out to record calls.',
    );
  }
  const { services, isClientNode, ...nodes } = layoutOf(service);
  const { leads, ...status } = statusHooks(service, isClientNode);
  const stubs = resolveStubs(service.stubs ?? {});
  if (users !== undefined) validateUsers(users);
  const http = settingsOf(service.http, users);
  const contracts = contractsOf(service.implements);
  const application = service.suite === undefined ? applicationOf(service) : applicationOfSuite(service);
  const workload = application && workloadOf(actionsWorkload(name), application);
  const members = Object.values(services).flat();
  if (service.accept !== undefined) {
    validateAccepted(service.accept, {
      actions: [...(application?.actions.keys() ?? [])],
      invariants: application?.invariants.map((invariant) => invariant.name) ?? [],
      services: [
        ...Object.keys(services),
        ...members,
        ...Object.keys((service.accept?.crashes && helpers?.(members, reference)) ?? {}),
      ],
    });
  }
  const given = Object.entries(service.clients ?? {});
  const clients = callingHooks(service, {
    ...(application &&
      workload && { [workload.name]: application.suite ? recordedClient : clientOf(application, http) }),
    ...Object.fromEntries(given.map(([workload, client]) => [workload, withShapeCheck(workload, client)])),
  });
  // Under a load, nothing but availability would be checked.
  const hasLoadTests =
    application?.isChecked !== false ||
    (service.faults ?? service.clients ?? service.hooks ?? service.scenario) !== undefined;
  const patterns = patternsOf({ ...service, worlds, clients, leaderCheck }, services);
  const general: Pick<Target, 'patterns' | 'optionalPatterns'> =
    application && workload
      ? withPointTests({ name, worlds, patterns }, application, workload.name, hasLoadTests)
      : { patterns };
  const ofContracts = testsOfContracts(
    {
      name,
      worlds,
      stubs,
      contracts,
      nodes: members,
      clientNodes: contracts.length === 0 ? [] : clientNodesOf(nodes),
      hasHelpers: () => Object.keys(helpers?.(members, reference) ?? {}).length > 0,
      hasLeads: leads !== undefined,
      http: service.http ?? {},
      scenario: sharedWithContracts(service),
      ...defined({ moduleExports: module?.used }),
    },
    general.patterns,
  );
  const workloads = [workload ?? [], ofContracts.workloads].flat();
  return {
    name,
    kind: 'system',
    definition,
    worlds,
    ...nodes,
    ...defined({ leads, workloads: workloads.length === 0 ? undefined : workloads }),
    reference,
    clients: { ...clients, ...ofContracts.clients },
    system: {
      container,
      recordCalls,
      stubs,
      ...defined({ helpers, image, programs, holdsOutput: application?.suite && true }),
      ...status,
    },
    async prepare(connection: Connection, running: string) {
      if (module !== undefined) await checkExports(connection, module);
      if (setup !== undefined) await setUp(connection, setup, http);
      if (application !== undefined && running === workload?.name) {
        if (users !== undefined) await logInAll(connection, http);
        await tryOut(connection, application, http);
      }
      const client = service.clients?.[running];
      if (client !== undefined) await tryRead(running, client, connection);
    },
    ...general,
    patterns: [...ofContracts.patterns, ...general.patterns],
    ...(ofContracts.optionalPatterns.length > 0 && {
      optionalPatterns: [...ofContracts.optionalPatterns, ...(general.optionalPatterns ?? [])],
    }),
  };
}

function callingHooks(
  { hooks, http, faults }: Service,
  clients: Readonly<Record<string, ClientFactory>>,
): typeof clients {
  if (hooks === undefined) return clients;
  validateHooks(hooks);
  if (Object.keys(clients).length === 0) {
    throw mistake(
      '`hooks` of a service apply only to `actions` and `clients`.',
      "Move them into the contract's options.",
    );
  }
  if (faults !== undefined && !Object.values(faults).flat().includes('hooks')) {
    throw mistake(
      'No test in `faults` calls the `hooks`.',
      "Add one, such as `faults: { compaction: ['hooks', 'kill'] }`.",
    );
  }
  return Object.fromEntries(Object.entries(clients).map(([name, client]) => [name, withHooks(client, hooks, http)]));
}

const clientNodesOf = ({ roles, defaultNodes }: Pick<Target, 'roles' | 'defaultNodes'>): readonly NodeId[] =>
  Object.entries(roles(defaultNodes)).flatMap(([id, role]) => (role === 'node' ? [id] : []));

/** @throws HarnessError for an option that no test would honour, because a contract brings its own load and faults */
function sharedWithContracts(service: Service): ContractService['scenario'] {
  const { faults, checkers = [], accept, actions, clients } = service;
  const { recoverWithin, ...load } = service.scenario ?? {};
  const [unused] = [...(faults === undefined ? [] : ['faults']), ...Object.keys(load).map((key) => `scenario.${key}`)];
  if (unused !== undefined && (actions ?? clients) === undefined) {
    throw mistake(
      `\`${unused}\` does not apply to \`implements\`, which takes its load and faults from the promises.`,
      'Remove it, or add `clients` or `actions` for tests of your own.',
    );
  }
  return { checkers, ...defined({ recoverWithin, acceptedCrashes: accept?.crashes }) };
}

function programsOf({ programs, container }: Service): System['programs'] {
  const resolve = (given: ServicePrograms) => resolvePrograms(given, container !== undefined);
  if (typeof programs === 'function') return (variant) => resolve(programs(variant));
  const resolved = programs && resolve(programs);
  return resolved && (() => resolved);
}

/** The simulator reads container settings too, so a service without containers gets them from its programs. */
function withContainers(service: Service, programs: Programs | undefined): Service & Pick<System, 'container'> {
  const { name, container } = service;
  if (container !== undefined) return { ...service, ...withStores(container, service.helpers) };
  if (programs === undefined) {
    const hint = "Add `...composeFile('compose.yaml')`, `container`, `programs` or `module`.";
    throw mistake(`The service \`${name}\` does not say what to run.`, hint);
  }
  const key = (['helpers', 'image'] as const).find((option) => service[option] !== undefined);
  if (key !== undefined) throw mistake(`\`${key}\` needs \`container\`.`, 'Remove it, or add `container`.');
  if (typeof service.nodes === 'number') {
    throw mistake(
      'Without `container`, `nodes` must list names from `programs`.',
      'For more nodes, set `replicas` there.',
    );
  }
  const layout = layoutOfPrograms(programs);
  return { ...service, ...layout, ...withStores(layout.container, layout.helpers) };
}

function withStores(container: System['container'], helpers: System['helpers']): Pick<System, 'container' | 'helpers'> {
  const adapt = (one: SystemContainer, { observesChanges }: VariantSettings): SystemContainer =>
    withStorePort(observesChanges === true ? withLogicalDecoding(one) : one);
  return {
    container: (id, ids, variant) => adapt(container(id, ids, variant), variant),
    ...(helpers && {
      helpers: (ids, variant) =>
        Object.fromEntries(Object.entries(helpers(ids, variant)).map(([id, one]) => [id, adapt(one, variant)])),
    }),
  };
}

/** Whether a Compose project can be simulated is found out only when that is asked for. */
function worldsOf({ container, programs, describe, suite }: Service): readonly WorldKind[] {
  if (suite !== undefined) return ['docker'];
  if (container === undefined) return ['sim'];
  return (programs ?? describe) === undefined ? ['docker'] : ['docker', 'sim'];
}

function applicationOf({
  name,
  actions,
  invariants = [],
  clients,
  checkers = [],
  http,
  hooks,
  setup,
  users,
  accept,
  implements: contracts,
}: Service): Application | undefined {
  if (!Array.isArray(invariants))
    throw mistake(`\`invariants\` must be a list, not ${preview(invariants)}.`, 'Put them in brackets.');
  if (actions !== undefined) {
    const isChecked = invariants.length + checkers.length > 0;
    if (isChecked || Object.values(actions).some(isFlow)) {
      const resolved = resolveActions(actions);
      return assembled({
        actions: resolved,
        invariants,
        acceptedStatuses: accept?.statuses,
        users: users?.count,
        isChecked,
      });
    }
    throw mistake(
      `The service \`${name}\` has actions, but nothing checks their results.`,
      'Write them as a `flow`, or add an invariant.',
    );
  }
  if (invariants.length > 0 || (clients ?? contracts) === undefined) {
    throw mistake(
      `The service \`${name}\` has no actions.`,
      "Add `actions`, such as `{ browse: ({ get }) => get('/') }`.",
    );
  }
  if (users !== undefined) throw mistake('`users` only applies to actions.', 'Add `actions`, or remove it.');
  if (http !== undefined && (setup ?? hooks ?? contracts) === undefined) {
    throw mistake(
      '`http` only applies to actions, invariants, `setup`, `hooks` and `implements`.',
      'Pass these options to `httpClient` instead.',
    );
  }
  return undefined;
}
