/**
 * The promises of Maelstrom's workloads, for histories that anybody brings. Our own say which node was asked and which reads were
 * the last; where a history does not, each client stands for a node, and the last reads are those after the last write.
 */
import { type History, type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { convergence } from '../consistency/convergence.ts';
import { counterSums } from '../consistency/counter-sums.ts';
import { echoes } from '../consistency/echoes.ts';
import { kafka } from '../durability/kafka.ts';
import { inSendsAndPolls } from '../durability/kafka-of-jepsen.ts';

/** Maelstrom keeps the whole message that came back. */
const withoutMessages = ({ operations, ...rest }: History): History => ({
  ...rest,
  operations: operations.map((operation): Operation => {
    const { completion } = operation;
    const output = completion.type === 'ok' ? completion.output : null;
    if (typeof output !== 'object' || output === null || Array.isArray(output)) return operation;
    const { echo } = output as { readonly echo?: Json };
    return echo === undefined ? operation : { ...operation, completion: { type: 'ok', output: echo } };
  }),
});

const withSteps = (history: History): History => ({ ...history, operations: inSendsAndPolls(history.operations) });

const after =
  (change: (history: History) => History, { name, check }: Checker): (() => Checker) =>
  () => ({ name, check: (history) => check(change(history)) });

/** By the names that `--model` takes. */
export const maelstromWorkloads = {
  echo: { about: 'who was told something says the same', checker: after(withoutMessages, echoes()) },
  broadcast: { about: 'what one node was told, all know in the end', checker: after(withLastReads, convergence()) },
  'g-set': { about: 'what was added is in every last read', checker: after(withLastReads, convergence()) },
  'g-counter': { about: 'every last read is the sum of what was added', checker: after(withLastReads, counterSums()) },
  'pn-counter': {
    about: 'the same, also where something was taken away',
    checker: after(withLastReads, counterSums()),
  },
  kafka: { about: 'no message is lost, moved, doubled or skipped', checker: after(withSteps, kafka()) },
} as const;

function withLastReads(history: History): History {
  const { operations, header } = history;
  const written = operations.reduce(
    (last, { action, calledAt, returnedAt }) => (action === 'read' ? last : Math.max(last, returnedAt ?? calledAt)),
    Number.NEGATIVE_INFINITY,
  );
  const isMarked = operations.some(({ phase }) => phase === 'final');
  const named = operations.map((operation): Operation => {
    const isLast = isMarked ? operation.phase === 'final' : operation.action === 'read' && operation.calledAt > written;
    const node = operation.node === unknownNode ? `process ${operation.process}` : operation.node;
    return { ...operation, node, ...(isLast ? { phase: 'final' } : {}) };
  });
  const lasts = new Set(named.filter(({ phase }) => phase === 'final').map(({ node }) => node));
  const nodes = header.nodes.length > 0 ? header.nodes : lasts.size > 0 ? [...lasts] : ['anybody'];
  return { ...history, header: { ...header, nodes }, operations: named };
}
