/**
 * Builds a target for the user's own service from its containers or programs, and its clients. The service has no known bug to
 * reproduce, so each combination of workload and fault becomes a pattern that it must pass.
 */

import { mapValues } from 'es-toolkit';
import { recordedClient } from '../applications/points/recorded/client.ts';
import { withPointTests } from '../applications/points/tests.ts';
import { actionsWorkload } from '../core/measure/application.ts';
import type { ClientFactory, Connection, Scenario, Target } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import { defined } from '../core/util/defined.ts';
import { validateAccepted } from '../service/accept.ts';
import { clientOf, settingsOf } from '../service/actions/client.ts';
import { logInAll, setUp, tryOut } from '../service/actions/trial.ts';
import { workloadOf } from '../service/actions/workload.ts';
import { clientProgramOf, withClientProgram } from '../service/client-program/service.ts';
import { type Contract, contractsOf } from '../service/contracts/contract.ts';
import { readGroups } from '../service/groups.ts';
import { validateHooks, withHooks } from '../service/hooks.ts';
import { mistake, preview, refuseUnknownKeys } from '../service/mistakes.ts';
import { checkExports } from '../service/modules/check-exports.ts';
import { resolveModule } from '../service/modules/module.ts';
import { layoutOf } from '../service/nodes.ts';
import type { ServicePromises } from '../service/promises.ts';
import { tryRead, withShapeCheck } from '../service/read-shapes.ts';
import { containerChangesOf } from '../service/redeployment.ts';
import { type SelfContainedClient, withClientReadiness } from '../service/self-contained-client.ts';
import type { Service } from '../service/service.ts';
import { statusHooks } from '../service/status.ts';
import { resolveStubs } from '../service/stubs/stubs.ts';
import { readTolerances } from '../service/tolerances.ts';
import { validateUsers } from '../service/users/login.ts';
import { applicationOf } from './application.ts';
import { programsOf, withContainers, worldsOf } from './containers.ts';
import { sharedWithContracts, testsOfContracts } from './contract-tests.ts';
import { scenarioKeys, serviceKeys } from './keys.ts';
import { patternsOf } from './load-tests.ts';
import { type SearchPattern, searchTestsOf } from './search-tests.ts';
import { applicationOfSuite } from './suite.ts';

/** The parts of other folders that a service may need. */
interface BuiltIns {
  /** The checker that `leads` turns on. */
  readonly leaderCheck: Checker;
  readonly searchPattern: SearchPattern;
  /** The checkers that `survives` turns on for a workload. */
  promisedChecks(promises: ServicePromises, scenario: Scenario): readonly Checker[];
}

/**
 * Defines a target for a service that runs in containers, in the simulator, or in both.
 *
 * @param size the number of nodes in the tests of `implements` and `survives`. Default: that of the definition
 */
export function defineService(
  definition: Service,
  builtIns?: BuiltIns,
  size?: number,
): Target & { readonly definition: Service } {
  refuseUnknownKeys('`defineService`', definition, Object.keys(serviceKeys));
  const module = resolveModule(definition);
  const clientProgram = clientProgramOf(definition);
  const expanded = withClientProgram(module?.service ?? definition, clientProgram);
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
  const members = Object.values(services).flat();
  const { leads, progress, ...status } = statusHooks(withClientReadiness(service, members, isClientNode), isClientNode);
  const stubs = resolveStubs(service.stubs ?? {});
  if (users !== undefined) validateUsers(users);
  const http = settingsOf(service.http, users);
  const contracts = contractsOf(service.implements);
  const application = service.suite === undefined ? applicationOf(service) : applicationOfSuite(service);
  const workload = application && workloadOf(actionsWorkload(name), application);
  const helperIds = (): string[] => Object.keys(helpers?.(members, reference) ?? {});
  if (service.accept !== undefined) {
    validateAccepted(service.accept, {
      actions: [...(application?.actions.keys() ?? [])],
      invariants: application?.invariants.map((invariant) => invariant.name) ?? [],
      services: [...Object.keys(services), ...members, ...(service.accept?.crashes ? helperIds() : [])],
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
    [service.faults, service.clients, service.hooks, service.scenario].some((option) => option !== undefined);
  const promisedChecks = (load: Scenario): readonly Checker[] => builtIns?.promisedChecks(service, load) ?? [];
  const tested = { ...service, worlds, clients, leaderCheck: builtIns?.leaderCheck, promisedChecks };
  const hasPromises = contracts.length > 0 || service.survives !== undefined;
  const changes = containerChangesOf(service, hasPromises);
  const searchedNodes = size === undefined ? members : Object.keys(nodes.roles(size));
  refuseUnusedGroups(service, contracts);
  const layout = {
    nodes: searchedNodes,
    tolerates: readTolerances(service, hasPromises, () =>
      searchedNodes.filter((node) => container(node, searchedNodes, reference).address !== undefined),
    ),
    groups: readGroups(service.groups, searchedNodes, services),
    clientNodes: hasPromises ? clientNodesOf(nodes.roles(size ?? nodes.defaultNodes)) : [],
  };
  const resized = { ...tested, scenario: { ...service.scenario, ...defined({ nodes: size }) } };
  const searches = builtIns === undefined ? [] : searchTestsOf(service, resized, layout, builtIns.searchPattern);
  const patterns = [...patternsOf(tested, services), ...searches];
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
      ...layout,
      hasHelpers: () => helperIds().length > 0,
      hasLeads: leads !== undefined,
      changes: changes?.names ?? [],
      http: service.http ?? {},
      scenario: { ...sharedWithContracts(service), ...defined({ nodes: size }) },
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
    ...defined({ leads, progress, workloads: workloads.length === 0 ? undefined : workloads }),
    ...(hasPromises &&
      typeof service.nodes === 'number' && {
        withNodes(count: number) {
          const {
            patterns,
            optionalPatterns = [],
            workloads = [],
            clients,
          } = defineService(definition, builtIns, count);
          return { patterns, optionalPatterns, workloads, clients };
        },
      }),
    reference,
    clients: { ...clients, ...ofContracts.clients },
    system: {
      container,
      recordCalls,
      stubs,
      ...defined({ helpers, image, programs, changes, clientProgram, holdsOutput: application?.suite && true }),
      ...status,
      ...(layout.groups !== undefined && layout.groups.length > 0 && { groups: layout.groups }),
      survivesPowerLoss: [service, ...contracts.map(({ promises }) => promises)].some(
        ({ survives }) => survives === 'power-loss',
      ),
    },
    async prepare(connection: Connection, running: string) {
      if (module !== undefined) await checkExports(connection, module);
      if (setup !== undefined) await setUp(connection, setup, http);
      if (application !== undefined && running === workload?.name) {
        if (users !== undefined) await logInAll(connection, http);
        await tryOut(connection, application, http);
      }
      const client: (ClientFactory & Partial<SelfContainedClient>) | undefined = service.clients?.[running];
      await client?.prepare?.(connection, connection.nodes.filter(isClientNode));
      if (client !== undefined) await tryRead(running, client, connection);
    },
    ...general,
    patterns: [...ofContracts.patterns, ...general.patterns],
    ...(ofContracts.optionalPatterns.length > 0 && {
      optionalPatterns: [...ofContracts.optionalPatterns, ...(general.optionalPatterns ?? [])],
    }),
  };
}

function refuseUnusedGroups({ groups, survives }: Service, contracts: readonly Contract[]): void {
  const isSearched = contracts.length > 0 || survives !== undefined;
  if (groups === undefined || (isSearched && contracts.every(({ mechanism }) => mechanism === 'replication'))) return;
  throw mistake(
    '`groups` applies only to the search of `replication`, and to that of `clients` with `survives`.',
    'Remove it, or define a second service for the other tests.',
  );
}

function callingHooks(
  { hooks, http, faults, survives }: Service,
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
  if (survives === undefined && faults !== undefined && !Object.values(faults).flat().includes('hooks')) {
    throw mistake(
      'No test in `faults` calls the `hooks`.',
      "Add one, such as `faults: { compaction: ['hooks', 'kill'] }`.",
    );
  }
  return mapValues(clients, (client) => withHooks(client, hooks, http));
}

const clientNodesOf = (roles: ReturnType<Target['roles']>): readonly NodeId[] =>
  Object.entries(roles).flatMap(([id, role]) => (role === 'node' ? [id] : []));
