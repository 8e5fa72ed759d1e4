/**
 * Checkers for Maelstrom's workloads, adapted to imported histories. pitchpole's own histories record the node of each operation
 * and mark the final reads. If a history does not, each client stands for a node, and the final reads are those after the last
 * write.
 */
import { type History, type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { convergence } from '../consistency/convergence.ts';
import { counterSums } from '../consistency/counter-sums.ts';
import { echoes } from '../consistency/echoes.ts';
import { checkJepsenKafka } from '../durability/jepsen-kafka.ts';
import { isKafkaTransaction } from '../durability/jepsen-kafka-logs.ts';
import { kafka } from '../durability/kafka.ts';

/** Runs a checker on the history with every successful output converted. */
const adapted =
  ({ name, check }: Checker, convert: (output: Json) => Json, prepare = (history: History) => history) =>
  (): Checker => ({
    name,
    check(history) {
      const operations = history.operations.map((operation): Operation => {
        const { completion } = operation;
        if (completion.type !== 'ok') return operation;
        return { ...operation, completion: { type: 'ok', output: convert(completion.output) } };
      });
      return check(prepare({ ...history, operations }));
    },
  });

/** Maelstrom records the whole reply message. */
function echoedValue(output: Json): Json {
  const { echo } = (output ?? {}) as { readonly echo?: Json };
  return echo === undefined ? output : echo;
}

// A read of nil is an empty set or a zero: Go, for example, encodes an empty slice as null.
const setChecker = adapted(convergence(), (output) => output ?? [], withFinalReads);
const counterChecker = adapted(counterSums(), (output) => output ?? 0, withFinalReads);

/** Jepsen's operations are lists of steps, and the result of its assign is a list of keys instead of a map of offsets. */
const isJepsenKafka = (operation: Operation): boolean =>
  isKafkaTransaction(operation) ||
  (operation.action === 'assign' && operation.completion.type === 'ok' && Array.isArray(operation.completion.output));

const kafkaChecker = (): Checker => ({
  name: 'kafka',
  check: (history) => (history.operations.some(isJepsenKafka) ? checkJepsenKafka(history) : kafka().check(history)),
});

/** By the names that `--model` accepts. */
export const maelstromWorkloads = {
  echo: { about: 'each reply repeats its request', actions: ['echo'], checker: adapted(echoes(), echoedValue) },
  broadcast: {
    about: 'every node eventually has every message',
    actions: ['broadcast', 'add', 'read'],
    checker: setChecker,
  },
  'g-set': {
    about: 'every final read has every added element',
    actions: ['add', 'broadcast', 'read'],
    checker: setChecker,
  },
  'g-counter': { about: 'every final read is the sum of the adds', actions: ['add', 'read'], checker: counterChecker },
  'pn-counter': { about: 'like g-counter, with decrements', actions: ['add', 'read'], checker: counterChecker },
  kafka: {
    about: 'no message is lost, reordered, duplicated or skipped',
    actions: ['poll', 'send', 'txn', 'assign', 'subscribe', 'commit', 'crash', 'debug-topic-partitions'],
    checker: kafkaChecker,
  },
} as const;

function withFinalReads(history: History): History {
  const { header } = history;
  const lastWriteAt = history.operations.reduce(
    (last, { action, calledAt, returnedAt }) => (action === 'read' ? last : Math.max(last, returnedAt ?? calledAt)),
    Number.NEGATIVE_INFINITY,
  );
  const isMarked = history.operations.some(({ phase }) => phase === 'final');
  const operations = history.operations.map((operation): Operation => {
    const isFinal = !isMarked && operation.action === 'read' && operation.calledAt > lastWriteAt;
    const node = operation.node === unknownNode ? `client ${operation.process}` : operation.node;
    return { ...operation, node, ...(isFinal ? { phase: 'final' } : {}) };
  });
  const readers = new Set(operations.filter(({ phase }) => phase === 'final').map(({ node }) => node));
  const nodes = header.nodes.length > 0 ? header.nodes : readers.size > 0 ? [...readers] : ['every client'];
  return { ...history, header: { ...header, nodes }, operations };
}
