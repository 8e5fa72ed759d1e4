/** What all quorum scenarios share: partitions that leave the clients a chosen set of nodes, and requests for every key. */
import { linearizable } from '../../../checkers/consistency/linearizable.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault, StepControls } from '../../../harness/core/model/steps.ts';
import type { Invocation, Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { Refusal } from '../../../harness/core/util/errors.ts';
import type { Call, Given, ScenarioDefinition } from '../parts/definition.ts';
import { errorOf, isOk } from '../parts/history.ts';
import { completeHook } from '../parts/hooks.ts';
import { recoveryTime } from '../parts/restarts.ts';
import { freshReads, writtenValues } from '../parts/rows/reads.ts';
import { tryOut } from '../parts/try-out.ts';
import {
  addedMembers,
  availability,
  divergencesOf,
  isUpdate,
  keptMembers,
  outageNote,
  quorumSizes,
  repairedByHook,
  repairRounds,
  repairTime,
} from './checkers.ts';
import { type Promises, storageOf } from './options.ts';

export type Store = ReturnType<typeof storeOf>;

interface QuorumScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  nemeses(promises: Promises): readonly string[];
  /** How many of its requests in a row usually time out. */
  readonly timeouts: number;
  /** It ends with the check of each replica, after a repair by the store itself or by the hook. Default: only if reads may be stale. */
  readonly repair?: 'automatic' | 'hook';
  steps(store: Store): Promise<string>;
}

export const scenario = ({
  nemeses,
  timeouts,
  repair: wanted,
  steps,
  ...rest
}: QuorumScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan(given) {
    const { promises, timeout } = given;
    const { consistency, repairedWithin = 0 } = promises;
    const usual = repairedWithin > 0 ? 'automatic' : 'hook';
    const repair = wanted ?? (consistency === 'eventual' ? usual : undefined);
    return {
      duration: seconds(5) + timeouts * timeout + (repair === 'automatic' ? repairedWithin : 0),
      nemeses: nemeses(promises),
      adapt: withPartialWrites,
      checkers: [
        writtenValues,
        addedMembers,
        ...(consistency === 'eventual' ? [] : [freshReads, keptMembers]),
        ...(consistency === 'linearizable' ? [registers] : []),
        quorumSizes(given),

        availability(promises),
        ...(repair === undefined ? [] : [(repair === 'hook' ? repairedByHook : repairTime)(given)]),
      ],
      async steps(controls) {
        const store = storeOf(controls, given);
        await tryAll(store);
        await store.serve(writes);
        const situation = await steps(store);
        await store.reach(store.storage);
        if (repair !== undefined) await converge(store, repair);
        await store.serve(finalReads(store, 'read'));
        return situation;
      },
    };
  },
});

/** The store chooses the value of an update, and the node unless one is given. */
export type Request = Pick<Invocation, 'action' | 'key' | 'node'>;

/** Enough that some key has its replicas on each side of a partition. */
const keys = Array.from({ length: 12 }, (_, number) => `k${number}`);
export const writes: readonly Request[] = keys.map((key) => ({ action: 'write', key }));
export const reads: readonly Request[] = keys.map((key) => ({ action: 'read', key }));

/** A write that misses its quorum is not rolled back, whatever status reports that. */
const withPartialWrites =
  (call: Call): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    const isPartial = isUpdate(invocation) && completion.type === 'fail' && !hasErrorKind(completion, 'unreachable');
    return isPartial ? { ...completion, type: 'info' } : completion;
  };

const registers: Checker = {
  name: 'linearizable',
  check: (history) =>
    linearizable({ model: 'register', except: ['readCopy', 'add', 'members'] }).check({
      ...history,
      operations: history.operations.map((one) => (one.action === 'delete' ? { ...one, action: 'write' } : one)),
    }),
};

function storeOf(controls: StepControls, given: Given<Promises>) {
  const { send, inject, sleep, now, note, random, clientNodes, giveUp } = controls;
  const { promises, service } = given;
  const storage = random.shuffle(storageOf(given));
  let side = service.nodes;
  let partition: InjectedFault | undefined;
  let reachedAt = 0;
  let values = 0;
  let turn = 0;

  const invocationOf = (request: Request): Invocation => ({
    ...request,
    input: ['write', 'add'].includes(request.action) ? ++values : null,
  });
  function ask(request: Request): Promise<Operation> {
    const coordinators = clientNodes.filter((node) => side.includes(node));
    return send({ node: coordinators[turn++ % coordinators.length] as NodeId, ...invocationOf(request) });
  }
  /** Sends them all at once. The pause keeps two rounds apart for clocks that count milliseconds. */
  async function attempt(requests: readonly Request[]): Promise<Operation[]> {
    await sleep(milliseconds(20));
    turn++;
    return Promise.all(requests.map(ask));
  }
  function noteOutage(failed: Operation | undefined): void {
    if (partition === undefined) return;
    const to = failed?.calledAt ?? reachedAt;
    const seen =
      failed === undefined
        ? 'a side with enough replicas served each key at the first attempt'
        : `\`${failed.action}\` still failed at ${failed.node} after ${formatDuration(to - reachedAt)} with enough replicas`;
    note(outageNote, { value: to - reachedAt, from: reachedAt, to, seen, operations: failed ? [failed.index] : [] });
  }
  return {
    ...controls,
    ...given,
    /** In a random order. */
    storage,
    invocationOf,
    ask,
    attempt,
    /** Overwrites most keys, and deletes the others if it can. */
    updates: writes.map((write, position) =>
      given.has('delete') && position % 3 === 0 ? { ...write, action: 'delete' } : write,
    ),
    /** The fewest storage nodes that include this many replicas of every key. */
    sizeFor: (quorum: number): number => storage.length - promises.replicas + quorum,
    /** Leaves the clients only these storage nodes. The last partition ends after the next begins, so nothing is repaired in between. */
    async reach(nodes: readonly NodeId[]): Promise<void> {
      const previous = partition;
      side = service.nodes.filter((node) => nodes.includes(node) || !storage.includes(node));
      partition = nodes.length < storage.length ? await inject('partition', { side }) : undefined;
      await previous?.heal();
      reachedAt = now();
    },
    /** Repeats each request until it succeeds. */
    async serve(requests: readonly Request[]): Promise<void> {
      const startedAt = now();
      const patience = Math.max(recoveryTime(service), 2 * (promises.availableWithin ?? 0));
      for (let left = requests; ; await sleep(milliseconds(100) + (now() - startedAt) / 4)) {
        const results = await attempt(left);
        const failed = results.find((one) => !isOk(one));
        noteOutage(failed);
        if (failed === undefined) return;
        if (now() - startedAt > patience || availability(promises).check(controls.soFar()).valid === 'invalid')
          giveUp(
            `\`${failed.action}\` kept failing at ${failed.node}, which could reach ${side.join(', ')} (${errorOf(failed.completion)})`,
          );
        left = left.filter((_, position) => !isOk(results[position] as Operation));
      }
    },
  };
}

/** Asks each node for each key that was updated. */
function finalReads({ soFar, storage, clientNodes }: Store, read: 'read' | 'readCopy'): Request[] {
  const actions = new Map(
    soFar()
      .operations.filter(isUpdate)
      .map(({ key = '', action }) => [key, action === 'add' ? 'members' : read]),
  );
  return [...actions].flatMap(([key, action]) =>
    (action === 'readCopy' ? storage : clientNodes).map((node) => ({ action, key, node })),
  );
}

async function converge(store: Store, repair: 'automatic' | 'hook'): Promise<void> {
  const { storage, promises, now, soFar, sleep, giveUp } = store;
  const startedAt = now();
  const patience: Nanos = (promises.repairedWithin ?? 0) + recoveryTime(store.service);
  for (let round = 1; ; round++) {
    if (repair === 'hook') for (const node of storage) await completeHook(store, 'repair', node);
    const first = soFar().operations.length;
    await store.serve(finalReads(store, store.has('readCopy') ? 'readCopy' : 'read'));
    if (divergencesOf(soFar(), store).every(({ read }) => read.index < first)) return;
    const isOver =
      repair === 'hook'
        ? round === repairRounds
        : now() - startedAt > patience || repairTime(store).check(soFar()).valid === 'invalid';
    if (isOver) giveUp('the replicas did not come to agree');
    await sleep(milliseconds(200) + (now() - startedAt) / 4);
  }
}

async function tryAll(store: Store): Promise<void> {
  const { has, invocationOf, storage, clientNodes, attempt, within } = store;
  const pairs = [
    ['write', 'read', 'trial'],
    ['write', 'readCopy', 'trial'],
    ['add', 'members', 'trial-set'],
  ] as const;
  for (const [update, action, key] of pairs.filter(([, read]) => has(read))) {
    const nodes = action === 'readCopy' ? storage : clientNodes;
    await tryOut(store, () => invocationOf({ action: update, key }));
    await tryOut(store, () => invocationOf({ action, key, node: nodes[0] as NodeId }));
    const hasData = async (): Promise<boolean> =>
      (await attempt(nodes.map((node) => ({ action, key, node })))).some(
        (one) => isOk(one) && [one.completion.output ?? []].flat().length > 0,
      );
    if (await within(seconds(15), hasData)) continue;
    throw new Refusal(
      `The operation \`${action}\` never returned what \`${update}\` had stored.`,
      'Check its path, and the field that it takes from the answer. `get` returns null for a 404.',
    );
  }
  if (has('delete')) await tryOut(store, () => invocationOf({ action: 'delete', key: 'trial' }));
}
