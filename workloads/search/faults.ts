/** The faults that a generated history draws from. */
import type { Capability } from '../../harness/core/faults/cluster.ts';
import type { InjectedFault, StepControls } from '../../harness/core/model/steps.ts';
import type { JsonObject, NodeId } from '../../harness/core/model/types.ts';

/** One fault on one role, such as killing the broker. */
export interface FaultChoice {
  /** The name of the fault. A step stores this name, and the index of the choice among those of the same kind. */
  readonly kind: string;
  /** Whether healing the fault restarts a node. If so, the fault may be injected again while the node recovers. */
  readonly restarts?: boolean;
  /** The service need not go on after it, so only a trial has it, and ends with it. Default: false. */
  readonly endsRun?: boolean;
  /** It hits all nodes at once. Default: false. */
  readonly hitsAll?: boolean;
  /** It hits a primary that is not among the `Replicas`, and that no other move may touch. Such faults get rounds of their own. */
  readonly hitsPrimary?: boolean;
  /** Resolves to undefined if it is skipped. @param options of the nemesis, for a fault that hits all nodes */
  inject(options?: JsonObject): Promise<InjectedFault | undefined>;
}

const crashes = ['kill', 'stop', 'power', 'torn-write'];

/** The nemeses that end a process, and that acknowledged data was promised to survive. */
export function survivedCrashes(promises: {
  readonly survives: 'nothing' | 'kill' | 'power-loss';
  readonly repairsTornWrites?: boolean | undefined;
}): string[] {
  if (promises.survives === 'nothing') return [];
  if (promises.survives === 'kill') return ['kill'];
  return promises.repairsTornWrites ? ['kill', 'power', 'torn-write'] : ['kill', 'power'];
}

/** Returns a remark for the coverage summary if the promises do not let the search crash a replica. */
export const unpromisedCrashes = ({ survives }: { readonly survives: string }): string[] =>
  survives === 'nothing' ? ["no replica was killed (`survives`: 'nothing')"] : [];

/** Each nemesis on each target: a node, a service, `primary` or `all`. */
export const onEach = (
  { tryInject }: StepControls,
  nemeses: readonly string[],
  targets: readonly string[],
): FaultChoice[] =>
  nemeses.flatMap((kind) =>
    targets.map((target) => ({
      kind,
      restarts: crashes.includes(kind),
      hitsAll: target === 'all',
      inject: (options) => tryInject(kind, { ...options, target }),
    })),
  );

/** Cuts each of the nodes off from all others. Needs the nemesis `partition`. */
export function isolating({ cluster, tryInject }: StepControls, nodes: readonly NodeId[]): FaultChoice[] {
  if (cluster.nodes.length < 2) return [];
  return nodes.map((node) => ({ kind: 'partition', inject: () => tryInject('partition', { side: [node] }) }));
}

/** The options that aim a nemesis at one node. */
export const aimedAt = (nemesis: string, node: NodeId): JsonObject =>
  nemesis === 'partition' ? { side: [node] } : { target: node };

/** @param crash one of `survivedCrashes`, each of which needs the capability of its name */
export const canInject = ({ cluster }: StepControls, crash: string): boolean => cluster.can.has(crash as Capability);
