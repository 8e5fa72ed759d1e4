/** Waits until a system has recovered from a fault: its nodes are ready, and clients succeed as they did before. */
import type { Cluster } from '../../core/faults/cluster.ts';
import { isApplication, withoutInvariantReads } from '../../core/measure/application.ts';
import { deathsOf, isRestarted, lastChangeOf } from '../../core/measure/deaths.ts';
import { refusingFollowers } from '../../core/measure/followers.ts';
import { isAnswered, succeeded } from '../../core/measure/outcomes.ts';
import { commonestError } from '../../core/measure/serving.ts';
import type { History, Nanos, NodeEvent, NodeId, Operation } from '../../core/model/types.ts';
import { watchWorkers } from './workers.ts';

export interface RecoveryOptions {
  readonly cluster: Cluster;
  readonly clientNodes: readonly NodeId[];
  /** See `Scenario.recoverWithin`. */
  readonly recoverWithin: Nanos;
  soFar(): History;
  /** Whether the load has ended. All waits return then. */
  isOver(): boolean;
}

/** Each function returns what is still wrong when it gives up, or undefined. */
export interface Recovery {
  untilReady(): Promise<string | undefined>;
  untilRecovered(): Promise<string | undefined>;
}

const pollInterval: Nanos = 100_000_000;
/** How long to wait for something that may never happen in a healthy system, such as a success of one particular action. */
const patience: Nanos = 5_000_000_000;
/** How long to wait for an application's action to be sent at all. */
const rareActionWait: Nanos = 1_000_000_000;

/** Observes the system before its first fault. What does not work then is not expected to work after a fault either. */
export async function watchRecovery(options: RecoveryOptions): Promise<Recovery> {
  const { cluster, clientNodes, recoverWithin, soFar, isOver } = options;
  const poll = async (limit: Nanos, problemNow: () => Promise<string | undefined> | string | undefined) => {
    for (const deadline = cluster.now() + limit; ; await cluster.sleep(pollInterval)) {
      const problem = await problemNow();
      if (problem === undefined || isOver()) return undefined;
      if (cluster.now() >= deadline) return problem;
    }
  };
  const silentAmong = async (nodes: readonly NodeId[]): Promise<readonly NodeId[]> => {
    const states = await Promise.all(nodes.map((node) => cluster.inspect(node)));
    return nodes.filter((_, index) => states[index] === undefined);
  };

  let neverReady = cluster.nodes;
  let serving: readonly NodeId[] = [];
  await poll(patience, async () => {
    neverReady = await silentAmong(neverReady);
    const served = new Set(soFar().operations.flatMap((operation) => (succeeded(operation) ? [operation.node] : [])));
    serving = clientNodes.filter((node) => served.has(node));
    const followers = serving.length === 0 ? [] : refusingFollowers(soFar());
    const isIdle = (node: NodeId): boolean => !served.has(node) && !followers.includes(node);
    return neverReady.length > 0 || clientNodes.some(isIdle) ? 'starting' : undefined;
  });

  const untilWorking = await watchWorkers(options);

  const untilReady = async (): Promise<string | undefined> => {
    let waiting: readonly NodeId[] = cluster.nodes.filter((node) => !neverReady.includes(node));
    let exit: NodeEvent | undefined;
    const problem = await poll(recoverWithin, async () => {
      const { expected, unexpected } = finalExitsOf(soFar(), cluster.now());
      [exit] = unexpected;
      waiting = await silentAmong(waiting.filter((node) => !expected.includes(node)));
      return waiting.length === 0 || exit !== undefined ? undefined : `${waiting.join(', ')} did not become ready`;
    });
    if (exit !== undefined) return `${exit.node} exited and was not restarted (${exit.name ?? 'no output'})`;
    if (problem === undefined) await untilWorking();
    return problem;
  };

  const untilServing = async (): Promise<string | undefined> => {
    const since = cluster.now();
    const { expected } = finalExitsOf(soFar(), since);
    const earlier = soFar().operations.slice();
    const recent = (): readonly Operation[] => soFar().operations.slice(earlier.length);
    const hanging = earlier.filter(({ returnedAt }) => returnedAt === undefined);
    // If only some nodes serve, as with a standby, a failover changes which ones do.
    const groups = serving.length === clientNodes.length ? serving.map((node) => [node]) : [clientNodes];
    const required = groups.filter((nodes) => serving.length > 0 && !nodes.every((node) => expected.includes(node)));
    const isServed = isApplication(soFar()) ? isAnswered : succeeded;
    const problem = await poll(recoverWithin, () => {
      const operations = [...hanging.filter(({ returnedAt }) => returnedAt === undefined), ...recent()];
      for (const nodes of required) {
        const attempts = operations.filter(({ node }) => nodes.includes(node));
        // A workload may have stopped sending.
        if (attempts.some(isServed) || (attempts.length === 0 && cluster.now() - since > patience)) continue;
        return `no request to ${nodes.join(', ')} succeeded (${commonestError(attempts)})`;
      }
      return undefined;
    });
    if (problem !== undefined) return problem;
    // Reads often work again before writes do.
    const actions = new Set(
      withoutInvariantReads(soFar(), earlier)
        .filter(succeeded)
        .map(({ action }) => action),
    );
    if (!isApplication(soFar())) {
      await poll(patience, () => [...actions].find((action) => isFailing(recent(), action)));
      return undefined;
    }
    // The next fault might restart the service, and so hide that one of its actions did not recover from this one.
    return poll(since + recoverWithin - cluster.now(), () => {
      for (const action of required.length === 0 ? [] : actions) {
        const attempts = recent().filter((operation) => operation.action === action);
        if (attempts.some(isAnswered) || (attempts.length === 0 && cluster.now() - since > rareActionWait)) continue;
        return `no \`${action}\` succeeded (${commonestError(attempts)})`;
      }
      return undefined;
    });
  };

  return { untilReady, untilRecovered: async () => (await untilReady()) ?? untilServing() };
}

function isFailing(operations: readonly Operation[], action: string): boolean {
  const attempts = operations.filter((operation) => operation.action === action);
  return attempts.length > 0 && !attempts.some(isAnswered);
}

/** The nodes that have exited for good: as expected of a fault that damaged their data, or for no good reason. */
function finalExitsOf(history: History, now: Nanos) {
  const isLast = (exit: NodeEvent): boolean => lastChangeOf(history, exit.node) === exit;
  // The fault injector restarts some nodes shortly after their exit.
  const final = deathsOf(history).filter(
    ({ event }) => !isRestarted(event) && now - event.at > patience && isLast(event),
  );
  return {
    expected: final.filter(({ of }) => of === 'fault').map(({ event }) => event.node),
    unexpected: final.filter(({ of }) => of !== 'fault').map(({ event }) => event),
  };
}
