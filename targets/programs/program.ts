/**
 * Somebody's own program as a target: any binary that speaks the Maelstrom protocol, under any of its workloads.
 *
 * There is no flawed variant of it, so its pattern is a control: one run that must be acquitted.
 */
import { answered } from '../../checkers/availability/answered.ts';
import { crashes } from '../../checkers/availability/crashes.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Control, FailurePattern, Scenario, Target } from '../../harness/core/model/target.ts';
import type { JsonObject, NodeId } from '../../harness/core/model/types.ts';
import { abstained, type Checker } from '../../harness/core/model/verdict.ts';
import { programClients } from './clients.ts';
import { topologies } from './topologies.ts';

/** Workloads that a program can be run under, in Maelstrom's names. */
export const programWorkloads: readonly string[] = Object.keys(programClients);

export interface OwnProgram {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly control: Control;
}

/** @param command the words that start one node, for people */
export function ownProgram(command: string, workload: string): OwnProgram {
  const control = { name: workload, about: `what ${workload} promises must hold`, scenario: scenario(workload) };
  const pattern: FailurePattern = {
    id: `program/${workload}`,
    title: `${command} under ${workload}`,
    card: { section: 'A run of your own program', symptoms: 'None is expected: what the workload promises must hold.' },
    worlds: ['process'],
    flaws: [],
    controls: [control],
  };
  const target: Target = {
    name: 'program',
    kind: 'system',
    worlds: ['process'],
    defaultNodes: 3,
    roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index}`, 'node'])),
    reference: {},
    clients: programClients,
    patterns: [pattern],
  };
  return { target, pattern, control };
}

const scenario = (workload: string): Scenario => ({
  workload,
  concurrency: 10,
  rate: 50,
  duration: seconds(10),
  settle: seconds(1),
  observeEvery: seconds(1),
  faults: [],
  // A store of registers without compare-and-set is one all the same.
  checkers: [answered({ spare: workload === 'lin-kv' ? ['cas'] : [] }), ownDeaths],
});

/** As in Maelstrom, a node that ends by itself has failed. Of a message that a fault has altered an honest one may die. */
const ownDeaths: Checker = {
  name: 'crashes',
  check: (history) =>
    history.faults.some(({ nemesis, skipped }) => nemesis === 'corrupt' && skipped === undefined)
      ? abstained('crashes', 'not asked: messages were altered')
      : crashes().check(history),
};

/** What a node of this workload is told after `init`: in `broadcast` who its neighbours are, and everybody's. */
export function greetingsOf(
  workload: string,
  nodes: readonly NodeId[],
  topology: keyof typeof topologies = 'grid',
): readonly JsonObject[] {
  return workload === 'broadcast' ? [{ type: 'topology', topology: topologies[topology](nodes) }] : [];
}
