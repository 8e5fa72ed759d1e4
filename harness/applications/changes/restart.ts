/** Restarts the application, after an exit or so that it forgets what it keeps in memory. This is no fault of the run. */

import type { ActiveFault } from '../../core/faults/cluster.ts';
import { isRestarted } from '../../core/measure/deaths.ts';
import { firstFaultAt } from '../../core/measure/phases.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import { closedAddress } from '../../core/model/stack/closed-address.ts';
import type { NodeEvent, NodeId } from '../../core/model/types.ts';
import { untilSettled } from '../../service/until-settled.ts';
import { applicationIn } from './application.ts';
import { NotRewound } from './rewind.ts';
import { Unobservable } from './source.ts';

const pollInterval = milliseconds(25);
const answerTimeout = seconds(120);
const probeTimeoutMs = 5000;
/** What a proxy answers while the server behind it starts. */
const gatewayErrors = [502, 503, 504];
const notFound = 404;

/** @throws NotRewound if a container does not come back. If `whileStopped` throws, they are started first. */
export async function restartApplication(controls: Controls, whileStopped: () => Promise<void>): Promise<void> {
  const { cluster, clientNodes } = controls;
  const application = [...clientNodes, ...applicationIn(controls.connect())];
  const nodes = cluster.nodes.filter((node) => application.includes(node));
  // A node that speaks no HTTP, or has no page there, must not be waited for.
  const before = await untilSettled(controls, Promise.all(clientNodes.map((node) => statusAt(controls, node))));
  const kills = new Map(
    await Promise.all(
      nodes.map(async (node) => [node, await cluster.inject({ kind: 'kill', nodes: [node] })] as const),
    ),
  );
  try {
    for (const [node, { evidence }] of kills)
      if (!evidence.took && !evidence.nothingToDo) throw new NotRewound(`${node} could not be stopped`);
    await whileStopped();
  } finally {
    await untilSettled(controls, startInOrder(controls, kills));
    for (const [index, node] of clientNodes.entries()) await untilAnswering(controls, node, before[index]);
  }
}

/**
 * Starts the services that have exited and have no restart policy.
 *
 * @param speaksHttp the client nodes are waited for until they answer
 * @throws Unobservable if one does not come back
 */
export async function reviveApplication(
  controls: Controls,
  exits: readonly NodeEvent[],
  speaksHttp: boolean,
): Promise<void> {
  const { cluster, clientNodes, recorder } = controls;
  // Another service that ends before any fault may be a job, which must not run twice.
  const isNeeded = ({ node, at }: NodeEvent): boolean =>
    clientNodes.includes(node) || at >= firstFaultAt(recorder.soFar());
  const down = exits.filter((exit) => !isRestarted(exit) && isNeeded(exit)).map(({ node }) => node);
  const evidence = down.length > 0 ? await untilSettled(controls, cluster.restart(down)) : undefined;
  if (evidence?.took === false) throw new Unobservable(`the application did not start after its exit: ${evidence.how}`);
  for (const node of speaksHttp ? clientNodes : []) await untilAnswering(controls, node, notFound);
}

/** A proxy may exit if the name of its server has no address yet. */
async function startInOrder({ cluster, connect }: Controls, kills: ReadonlyMap<NodeId, ActiveFault>): Promise<void> {
  const containers = connect().stack?.containers;
  const starts = new Map<NodeId, Promise<boolean>>();
  async function start(node: NodeId): Promise<boolean> {
    await Promise.all(containers?.get(node)?.after?.map(started) ?? []);
    return (await kills.get(node)?.heal())?.took ?? true;
  }
  function started(node: NodeId): Promise<boolean> {
    if (!starts.has(node)) starts.set(node, start(node));
    return starts.get(node) as Promise<boolean>;
  }
  await Promise.all([...kills.keys()].map(started));
  for (const node of kills.keys()) {
    // One inspection may time out on a busy host.
    const isUp = (await started(node)) && ((await cluster.inspect(node)) ?? (await cluster.inspect(node)));
    if (!isUp) throw new NotRewound(`${node} did not come back after a restart`);
  }
}

/** A server may open its port long before its workers have loaded the application. */
async function untilAnswering(controls: Controls, node: NodeId, before: number | undefined): Promise<void> {
  if (before === undefined) return;
  // A proxy answers 404 until it has been told its routes.
  const isReady = (status: number | undefined): boolean =>
    status !== undefined && (status !== notFound || before === notFound || before >= 500);
  const deadline = controls.cluster.now() + answerTimeout;
  while (!isReady(await untilSettled(controls, statusAt(controls, node)))) {
    if (controls.cluster.now() > deadline) throw new NotRewound(`${node} did not answer after a restart`);
    await controls.sleep(pollInterval);
  }
}

/** Undefined if the application does not answer. */
async function statusAt({ connect, cluster }: Controls, node: NodeId): Promise<number | undefined> {
  const address = connect().address(node);
  if (address === closedAddress || cluster.world !== 'docker') return undefined;
  const signal = AbortSignal.timeout(probeTimeoutMs);
  return fetch(`http://${address}/`, { method: 'HEAD', redirect: 'manual', signal }).then(
    ({ status }) => (gatewayErrors.includes(status) ? undefined : status),
    () => undefined,
  );
}
