/**
 * Checkers for Maelstrom's workloads, adapted to imported histories. pitchpole's own histories record the node of each operation
 * and mark the final reads. If a history does not, each client stands for a node, and its final read is its last operation, if that
 * is a read after the last write.
 */
import { type History, type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import { type Checker, unknown, type Verdict } from '../../harness/core/model/verdict.ts';
import { convergence } from '../consistency/convergence.ts';
import { counterSums } from '../consistency/counter-sums.ts';
import { echoes } from '../consistency/echoes.ts';
import { checkJepsenKafka } from '../durability/jepsen-kafka.ts';
import { isKafkaTransaction } from '../durability/jepsen-kafka-logs.ts';
import { kafka } from '../durability/kafka.ts';
import { setFull } from '../durability/set-and-queue.ts';

/** Runs a checker on the history with every successful output converted. */
const adapted =
  ({ name, check }: Checker, convert: (output: Json) => Json) =>
  (): Checker => ({
    name,
    check(history) {
      const operations = history.operations.map((operation): Operation => {
        const { completion } = operation;
        if (completion.type !== 'ok') return operation;
        return { ...operation, completion: { type: 'ok', output: convert(completion.output) } };
      });
      return check({ ...history, operations });
    },
  });

/** Maelstrom records the whole reply message. */
function echoedValue(output: Json): Json {
  const { echo } = (output ?? {}) as { readonly echo?: Json };
  return echo === undefined ? output : echo;
}

// A read of nil is an empty set or a zero: Go, for example, encodes an empty slice as null.
const setChecker = adapted({ name: 'convergence', check: checkSet }, (output) => output ?? []);
const counterChecker = adapted({ name: 'counter-sums', check: checkCounter }, (output) => output ?? 0);

const hasMarkedReads = ({ operations }: History): boolean => operations.some(({ phase }) => phase === 'final');

/**
 * Maelstrom checks these workloads with `set-full`, in which only the last read decides. Comparing the final reads of all nodes
 * finds more, but only if the history says which reads are final.
 */
function checkSet(history: History): Verdict {
  const converged = convergence().check(withFinalReads(history));
  const isMarked = hasMarkedReads(history);
  const isOwn = history.header.nodes.length > 0;
  if (isOwn || (isMarked && converged.valid !== 'valid')) return converged;
  if (converged.anomalies.some(({ name }) => name !== 'not-converged')) return converged;
  const operations = history.operations.map((operation) =>
    operation.action === 'broadcast' ? { ...operation, action: 'add' } : operation,
  );
  const full = setFull().check({ ...history, operations });
  if (full.valid === converged.valid) return converged;
  if (converged.valid !== 'invalid') return { ...full, checker: converged.checker };
  const reason = 'The last read has it, and no read is marked `:final? true`, so it may still have been in transit.';
  return unknown(converged.checker, `${converged.anomalies[0]?.because} ${reason}`);
}

/** Maelstrom checks every marked read, even if the same client reads again. */
function checkCounter(history: History): Verdict {
  const prepared = withFinalReads(history);
  if (history.header.nodes.length > 0) return counterSums().check(prepared);
  const finalReads = prepared.operations.filter(
    ({ phase, completion }) => phase === 'final' && completion.type === 'ok',
  );
  const lastByNode = new Map(finalReads.map((read) => [read.node, read]));
  const operations = prepared.operations.map((operation) => {
    const { phase, node, index } = operation;
    const isSuperseded = phase === 'final' && index < (lastByNode.get(node)?.index ?? 0);
    return isSuperseded ? { ...operation, node: `${node} (read ${finalReads.indexOf(operation) + 1})` } : operation;
  });
  return counterSums().check({ ...prepared, operations });
}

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
  const isMarked = hasMarkedReads(history);
  const lastByProcess = new Map(history.operations.map((operation) => [operation.process, operation]));
  const operations = history.operations.map((operation): Operation => {
    const { process, action, calledAt, completion } = operation;
    // A client whose read timed out is replaced, so that read does not leave a node without a final read.
    const isLast = lastByProcess.get(process) === operation && completion.type !== 'info';
    const isFinal = !isMarked && isLast && action === 'read' && calledAt > lastWriteAt;
    const node = operation.node === unknownNode ? `client ${operation.process}` : operation.node;
    return { ...operation, node, ...(isFinal ? { phase: 'final' } : {}) };
  });
  const readers = new Set(operations.filter(({ phase }) => phase === 'final').map(({ node }) => node));
  const nodes = header.nodes.length > 0 ? header.nodes : readers.size > 0 ? [...readers] : ['every client'];
  return { ...history, header: { ...header, nodes }, operations };
}
