/** Makes a target of each database that a survey has found. */

import { mapValues, omit, partition, uniq } from 'es-toolkit';
import { defineService } from '../../harness/assembly/define-service.ts';
import { containerUses } from '../../harness/core/model/database.ts';
import type { Connection, SystemContainer } from '../../harness/core/model/target.ts';
import type { NodeId, VariantSettings } from '../../harness/core/model/types.ts';
import { isOpenEnded } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { clientOf } from '../../harness/databases/client.ts';
import type { FoundDatabase, Survey } from '../../harness/databases/found.ts';
import type { Stack } from '../../harness/databases/survey/stack.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { familyNamed } from '../../targets/systems/families.ts';
import { database } from '../../workloads/contracts/database/contract.ts';
import { type Accepted, groupsOf } from '../../workloads/contracts/database/options.ts';
import { type Source, stackOf } from './source.ts';

export interface Databases {
  readonly source: Source;
  /** The value of `--image`. */
  readonly images: string | undefined;
  readonly survey: Survey;
  /** By database. */
  readonly accepted: Readonly<Record<string, Accepted>>;
  /** Otherwise the pattern `generated` runs only if it is named. */
  readonly isSearched: boolean;
}

/** The simulator has no such limits and permissions. A user without a config file could not tell it to do without them. */
const withoutEffectOnData = [
  ...['cpus', 'cpu_shares', 'cpuset', 'pids_limit', 'shm_size', 'ulimits', 'oom_score_adj'],
  ...['cap_add', 'cap_drop', 'security_opt', 'tty'],
];

export async function targetsOf(databases: Databases): Promise<Target[]> {
  const stack = await stackOf(databases.source, databases.images);
  return databases.survey.databases.map((found) => targetOf(found, stack, databases));
}

function targetOf(found: FoundDatabase, stack: Stack, { source, survey, accepted, isSearched }: Databases): Target {
  const { name, layout, mainPorts } = found;
  const { containers, image, images } = stack;
  const { prepareRun, ...functions } = clientOf(found, familyNamed(found.family));
  const groups = groupsOf(layout);
  const nodes = uniq(groups.flatMap((group) => group.nodes)).filter((node) => node in mainPorts);
  const helpers = mapValues(containers, (container, node) => helperOf(container, survey.jobs.includes(node)));
  const target = defineService({
    name,
    nodes,
    clientNodes: uniq([...layout.members, ...layout.gateways]),
    container: (node, _nodes, variant) => containerOf(node, containers[node] as SystemContainer, found, variant),
    helpers: () => omit(helpers, nodes),
    ...defined({ image }),
    programs: mapValues(containers, () => ({ server: 'linux' as const, ignore: ['/', ...withoutEffectOnData] })),
    reference: containerUses.asWritten,
    recordCalls: false,
    // A server that exits and is restarted costs what the clients see of that.
    accept: { crashes: nodes.filter((node) => containers[node]?.restart !== undefined) },
    implements: database(layout, { maxLoss: 'none', ...accepted[name], ...functions }),
  });
  const [searches, scenarios] = partition(target.patterns, ({ controls = [] }) => controls.some(isOpenEnded));
  return {
    ...target,
    system: { ...(target.system as NonNullable<Target['system']>), groups, ...defined({ images }) },
    prepare(connection: Connection) {
      // An application may log the password of any database.
      for (const { login } of survey.databases.flatMap(({ ports }) => ports))
        connection.stack?.learnSecret(login.password);
      return prepareRun(connection);
    },
    // A built-in system has patterns of its own.
    patterns: [...('system' in source ? [] : scenarios), ...(isSearched ? searches : [])],
    optionalPatterns: isSearched ? [] : searches,
  };
}

/** An application runs beside its database, but no test depends on it. */
const helperOf = (container: SystemContainer, isJob: boolean): SystemContainer => ({
  ...container,
  ports: container.dockerDefaults ? [] : container.ports,
  ...(isJob ? { once: true } : { mayFail: true }),
});

function containerOf(
  node: NodeId,
  container: SystemContainer,
  { ports, mainPorts, storage }: FoundDatabase,
  { containers: use }: VariantSettings,
): SystemContainer {
  const main = mainPorts[node] as number;
  const own = ports.filter((port) => port.node === node && port.port !== main).map(({ port }) => port);
  const disk = use === containerUses.disks.containers ? storage[node]?.disk : undefined;
  return {
    ...container,
    ports: [main],
    extraPorts: own,
    dataFolderCandidates: disk === undefined ? [] : [disk],
    isRecreatedByCompose: use === containerUses.recreated.containers,
  };
}
