/**
 * Wraps a user's program that speaks the Maelstrom protocol as a target.
 *
 * It has no buggy variant, so its pattern consists of a single control: a run that must pass.
 */
import { answered } from '../../checkers/availability/answered.ts';
import { crashes } from '../../checkers/availability/crashes.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Control, Scenario } from '../../harness/core/model/target.ts';
import type { JsonObject, NodeId } from '../../harness/core/model/types.ts';
import { abstained, type Checker } from '../../harness/core/model/verdict.ts';
import type { FailurePattern, Target } from '../catalogue/flaws.ts';
import { programClients } from './clients.ts';
import { topologies } from './topologies.ts';

/** The Maelstrom names of the workloads that a program can run. */
export const programWorkloads: readonly string[] = Object.keys(programClients);

export interface OwnProgram {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly control: Control;
}

/**
 * @param command the command that starts a node, for display
 * @param nodeNames Default: n0, n1 and so on.
 */
export function ownProgram(command: string, workload: string, nodeNames: readonly NodeId[] = []): OwnProgram {
  const control = {
    name: workload,
    about: `The ${workload} workload must pass its checks.`,
    scenario: scenario(workload),
  };
  const pattern: FailurePattern = {
    id: `program/${workload}`,
    title: `${command} (${workload} workload)`,
    card: {
      section: 'the command line',
      symptoms: `A failure means that the program violated a guarantee of the ${workload} workload.`,
    },
    worlds: ['process'],
    controls: [control],
  };
  const target: Target = {
    name: 'program',
    kind: 'system',
    worlds: ['process'],
    defaultNodes: 3,
    roles: (count) =>
      Object.fromEntries(Array.from({ length: count }, (_, index) => [nodeNames[index] ?? `n${index}`, 'node'])),
    reference: {},
    clients: programClients,
    patterns: [pattern],
  };
  return { target, pattern, control };
}

const scenario = (workload: string): Scenario => ({
  workload,
  workloadOptions: workload === 'kafka' ? { readCommits: true } : {},
  concurrency: 10,
  rate: 50,
  duration: seconds(10),
  settle: seconds(1),
  observeEvery: seconds(1),
  faults: [],
  // A key-value store may leave out compare-and-set.
  checkers: [answered({ spare: workload === 'lin-kv' ? ['cas'] : [] }), programCrashes],
});

/** As in Maelstrom, a node that exits on its own fails the run. A correct node may exit on a corrupted message, though. */
const programCrashes: Checker = {
  name: 'crashes',
  check: (history) =>
    history.faults.some(({ nemesis, skipped }) => nemesis === 'corrupt' && skipped === undefined)
      ? abstained('crashes', 'a fault corrupted messages')
      : crashes().check(history),
};

/** The messages that a node receives after `init`. In `broadcast`, that is the topology. */
export function setupMessagesOf(
  workload: string,
  nodes: readonly NodeId[],
  topology: keyof typeof topologies = 'grid',
): readonly JsonObject[] {
  return workload === 'broadcast' ? [{ type: 'topology', topology: topologies[topology](nodes) }] : [];
}
