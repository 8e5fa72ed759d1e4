import type { History, Json } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, valid } from '../../harness/core/model/verdict.ts';

export interface StateMachineOptions {
  /** The name of the note that records a transition, such as `breaker`. Required. */
  readonly event: string;
  /** The state in which each machine starts, also after a restart. Required. */
  readonly initial: string;
  /** The allowed transitions, such as `[['Closed', 'Open']]`. Required. */
  readonly edges: readonly (readonly [from: string, to: string])[];
}

const name = 'state-machine';

/**
 * Checks that a state machine makes only allowed transitions. Reports `illegal-transition`.
 *
 * A node records each transition with `note(event, { from, to })`, and adds `instance` if it runs several machines. A
 * transition must start in the state in which the previous one ended; otherwise an unrecorded transition lies between them.
 *
 * @example
 * stateMachine({ event: 'breaker', initial: 'Closed', edges: [['Closed', 'Open'], ['Open', 'Closed']] })
 */
export const stateMachine = (options: StateMachineOptions): Checker => ({
  name,
  check: (history) => check(history, options),
});

function check(history: History, { event, initial, edges }: StateMachineOptions): Verdict {
  const allowed = new Set(edges.map(([from, to]) => `${from} → ${to}`));
  const states = new Map<string, string>();
  const counts: Record<string, number> = {};
  const anomalies: Anomaly[] = [];
  for (const { at, node, kind, name: noteName, data } of history.events) {
    if (kind === 'started') {
      for (const machine of states.keys()) if (machine.split(' ')[0] === node) states.delete(machine);
    }
    if (kind !== 'note' || noteName !== event) continue;
    const { from, to, instance } = transitionOf(data);
    const machine = `${node}${instance === undefined ? '' : ` ${instance}`}`;
    const report = (facts: string): void => {
      anomalies.push({ name: 'illegal-transition', because: `Illegal transition: ${facts}`, operations: [], at });
    };
    const before = states.get(machine) ?? initial;
    const edge = `${from} → ${to}`;
    counts[edge] = (counts[edge] ?? 0) + 1;
    if (from !== before) report(`${machine} left ${from}, but its last state was ${before}.`);
    if (!allowed.has(edge)) report(`${machine} went from ${from} to ${to}, which is not allowed.`);
    states.set(machine, to);
  }
  const taken = Object.entries(counts).map(([edge, count]) => `${edge} ${count}×`);
  const text = taken.length === 0 ? 'no transition was seen' : taken.join(', ');
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, counts);
  return taken.length === 0 ? abstained(name, text) : valid(name, text, counts);
}

function transitionOf(data: Json | undefined): {
  readonly from: string;
  readonly to: string;
  readonly instance?: string;
} {
  const fields = typeof data === 'object' && data !== null ? (data as { readonly [key: string]: Json }) : {};
  const { from, to, instance } = fields;
  return { from: String(from), to: String(to), ...(instance === undefined ? {} : { instance: String(instance) }) };
}
