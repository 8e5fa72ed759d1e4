/**
 * Convergence of registers: when all is healed and quiet, every node answers the last read of a key alike, and not as if nobody had
 * ever written it where somebody has. A store that keeps concurrent writes side by side answers with a list of siblings, whose order
 * does not matter.
 *
 * A write whose client had no answer yet may take effect between two of those reads: what only such writes explain is no disagreement,
 * and no agreement either.
 */
import type { History, Json, NodeId, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { byKey } from './weak-consistency.ts';

const name = 'agreement';

export const agreement = (): Checker => ({ name, check: judge });

function judge({ operations, header }: History): Verdict {
  const anomalies: Anomaly[] = [];
  const count = { judged: 0, silent: 0, unsettled: 0 };
  for (const its of byKey(operations)) {
    const lasts = lastReads(its);
    if (lasts.length < Math.min(2, header.nodes.length)) {
      count.silent++;
      continue;
    }
    count.judged++;
    const from = Math.min(...lasts.map(({ calledAt }) => calledAt));
    const late = new Set(its.filter((write) => isLate(write, from)).map(writtenBy));
    const settled = lasts.filter((read) => !siblings(read).some((value) => late.has(value)));
    const answers = answersOf(settled);
    if (answers.size > 1) anomalies.push(apart(its, settled, answers));
    else if (answersOf(lasts).size > 1) count.unsettled++;
    else anomalies.push(...forgotten(its, lasts, from));
  }
  const { judged, silent, unsettled } = count;
  const text = `${judged} keys read through all nodes in the end, ${anomalies.length} not as they must be`;
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  if (judged === 0 || silent > 0) return unknown(name, `${text}; ${silent} keys were not answered by two nodes`);
  if (unsettled > 0) return unknown(name, `${text}; ${unsettled} were still being written`);
  return valid(name, text);
}

function lastReads(its: readonly Operation[]): readonly Operation[] {
  const lasts = new Map<NodeId, Operation>();
  for (const operation of its) {
    const { action, phase, completion, node } = operation;
    if (action === 'read' && phase === 'final' && completion.type === 'ok') lasts.set(node, operation);
  }
  return [...lasts.values()];
}

const isLate = ({ action, completion, returnedAt = Number.POSITIVE_INFINITY }: Operation, from: number): boolean =>
  action !== 'read' && completion.type !== 'fail' && (completion.type === 'info' || returnedAt > from);

const writtenBy = ({ action, input }: Operation): string =>
  JSON.stringify(action === 'cas' && Array.isArray(input) ? input[1] : input);

function answersOf(reads: readonly Operation[]): ReadonlyMap<string, readonly NodeId[]> {
  const answers = new Map<string, NodeId[]>();
  for (const read of reads) {
    const values = siblings(read);
    const text = isList(read) ? `[${values.join(', ')}]` : (values[0] ?? 'null');
    answers.set(text, [...(answers.get(text) ?? []), read.node]);
  }
  return answers;
}

const outputOf = ({ completion }: Operation): Json => (completion.type === 'ok' ? completion.output : null);
const isList = (read: Operation): boolean => Array.isArray(outputOf(read));

/** What a read has seen, side by side. */
function siblings(read: Operation): readonly string[] {
  const output = outputOf(read);
  if (output === null) return [];
  return (Array.isArray(output) ? (output as readonly Json[]) : [output]).map((value) => JSON.stringify(value)).sort();
}

function apart(
  its: readonly Operation[],
  reads: readonly Operation[],
  answers: ReadonlyMap<string, readonly NodeId[]>,
): Anomaly {
  const sides = [...answers].map(([text, nodes]) => `${nodes.join(', ')}: ${text}`).join('; ');
  return {
    name: 'not-converged',
    because: `The nodes do not agree on ${its[0]?.key ?? 'the register'} in the end (${sides}).`,
    operations: reads.map(({ index }) => index),
  };
}

function forgotten(its: readonly Operation[], reads: readonly Operation[], from: number): readonly Anomaly[] {
  const write = its.find(
    ({ action, completion, returnedAt = Number.POSITIVE_INFINITY }) =>
      action !== 'read' && completion.type === 'ok' && returnedAt <= from,
  );
  if (write === undefined || writtenBy(write) === 'null' || reads.some((read) => siblings(read).length > 0)) return [];
  const key = its[0]?.key ?? 'The register';
  const because = `${key} is empty at every node in the end, and operation ${write.index} has written ${writtenBy(write)} to it.`;
  return [{ name: 'lost-write', because, operations: [write.index, ...reads.map(({ index }) => index)] }];
}
