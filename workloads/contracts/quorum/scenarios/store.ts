/** What all quorum scenarios share: partitions that leave the clients a chosen set of nodes, and requests for every key. */
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { calledIn } from '#workloads/lib/timeline';
import { type RandomHook, withBackgroundHooks } from '#workloads/search/background';
import type { Call, Given, ScenarioDefinition } from '../../parts/definition.ts';
import { errorOf, isOk } from '../../parts/history.ts';
import { completeHook } from '../../parts/hooks.ts';
import { damagedMinority } from '../../parts/minority.ts';
import { recoveryTime } from '../../parts/restarts.ts';
import { inBatches } from '../../parts/rows/rows.ts';
import { tryOut } from '../../parts/try-out.ts';
import { type Promises, storageOf } from '../options.ts';
import { divergencesOf, repairRounds, repairTime } from '../rules/convergence.ts';
import { availability, inPlaceNote, isUpdate } from '../rules/sides.ts';

export type Store = ReturnType<typeof storeOf>;

interface QuorumScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  nemeses(promises: Promises): readonly string[];
  /** How many of its requests in a row usually time out. */
  readonly timeouts: number;
  /** It ends with the check of each replica, after a repair by the store itself or by the hook. Default: only if reads may be stale. */
  readonly repair?: 'automatic' | 'hook';
  /** `repair` is called in the background. Most scenarios need their replicas to stay behind. */
  readonly withRepairs?: true;
  /** See `Plan.mustMeasure`. */
  readonly mustMeasure?: readonly string[];
  steps(store: Store): Promise<string>;
}

export const scenario = ({
  nemeses,
  timeouts,
  repair: wanted,
  withRepairs,
  mustMeasure = [],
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
      shows: ['availableWithin', ...(repair === 'automatic' ? ['repairedWithin'] : [])],
      mustMeasure,
      async steps(controls) {
        const store = storeOf(controls, given);
        await tryAll(store);
        await store.serve(store.writes);
        const situation = await withBackgroundHooks(controls, withRepairs ? repairHooks(store) : [], () =>
          steps(store),
        );
        await store.reach(store.storage);
        if (repair !== undefined) await converge(store, repair, readsOfUpdates(store.soFar()));
        await store.serve(atEachNode(store, readsOfUpdates(store.soFar())));
        return situation;
      },
    };
  },
});

/** The store chooses the value of an update, and the node unless one is given. */
export type Request = Pick<Invocation, 'action' | 'key' | 'node'>;

/** Enough that some key has its replicas on each side of a partition. */
const keyCount = 12;
const maxConcurrent = 48;
/** Keeps two updates of a key apart, for clocks that count milliseconds. */
export const clockTolerance = milliseconds(20);

/** A write that misses its quorum is not rolled back, whatever status reports that. */
const withPartialWrites =
  (call: Call): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    const isPartial = isUpdate(invocation) && completion.type === 'fail' && !hasErrorKind(completion, 'unreachable');
    return isPartial ? { ...completion, type: 'info' } : completion;
  };

function storeOf(controls: StepControls, given: Given<Promises>) {
  const { send, inject, sleep, now, note, random, clientNodes, giveUp, vary } = controls;
  const { promises, service } = given;
  const storage = random.shuffle(storageOf(given));
  const prefix = vary('k', 'user', 'order100');
  const keys = Array.from({ length: vary(keyCount, keyCount + 3, keyCount + 6) }, (_, number) => `${prefix}${number}`);
  const writes = keys.map((key): Request => ({ action: 'write', key }));
  const firstDeleted = vary(0, 1, 2);
  let side = service.nodes;
  let partition: InjectedFault | undefined;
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
  /** Sends them at once, unless they would flood the store. */
  async function attempt(requests: readonly Request[]): Promise<Operation[]> {
    await sleep(clockTolerance);
    turn++;
    return inBatches(requests, ask, maxConcurrent);
  }
  async function cutOff(nodes: readonly NodeId[]): Promise<InjectedFault> {
    const { since, heal } = await inject('partition', { side: nodes });
    note(inPlaceNote, nodes);
    return {
      since,
      heal() {
        note(inPlaceNote, nodes);
        return heal();
      },
    };
  }
  return {
    ...controls,
    ...given,
    /** In a random order. */
    storage,
    invocationOf,
    ask,
    attempt,
    writes,
    reads: keys.map((key): Request => ({ action: 'read', key })),
    /** Overwrites most keys, and deletes the others if it can. */
    updates: writes.map((write, position) =>
      given.has('delete') && position % 3 === firstDeleted ? { ...write, action: 'delete' } : write,
    ),
    /** The fewest storage nodes that include this many replicas of every key. */
    sizeFor: (quorum: number): number => storage.length - promises.replicas + quorum,
    /** Leaves the clients only these storage nodes. The last partition ends after the next begins, so nothing is repaired in between. */
    async reach(nodes: readonly NodeId[]): Promise<void> {
      const previous = partition;
      side = service.nodes.filter((node) => nodes.includes(node) || !storage.includes(node));
      partition = nodes.length < storage.length ? await cutOff(side) : undefined;
      await previous?.heal();
    },
    /** Repeats each request until it succeeds, or a damaged node has refused it. */
    async serve(requests: readonly Request[]): Promise<void> {
      const startedAt = now();
      const patience = Math.max(recoveryTime(service), 2 * (promises.availableWithin ?? 0));
      for (let left = requests; ; await sleep(milliseconds(100) + (now() - startedAt) / 4)) {
        const results = await attempt(left);
        const damaged = damagedMinority(controls.soFar(), promises);
        const isOpen = (one: Operation): boolean => !isOk(one) && !damaged.includes(one.node);
        const failed = results.find(isOpen);
        if (failed === undefined) return;
        if (now() - startedAt > patience || availability(given).check(controls.soFar()).valid === 'invalid')
          giveUp(
            `\`${failed.action}\` kept failing at ${failed.node}, which could reach ${side.join(', ')} (${errorOf(failed.completion)})`,
          );
        left = left.filter((_, position) => isOpen(results[position] as Operation));
      }
    },
  };
}

/** One read of each key that was updated since then. */
export function readsOfUpdates({ operations }: History, from: Nanos = 0): Request[] {
  const updates = calledIn(operations, { from, to: Number.POSITIVE_INFINITY }).filter(isUpdate);
  const actions = new Map(updates.map(({ key = '', action }) => [key, action === 'add' ? 'members' : 'read']));
  return [...actions].map(([key, action]) => ({ action, key }));
}

const atEachNode = ({ storage, clientNodes }: Store, requests: readonly Request[]): Request[] =>
  requests.flatMap((request) =>
    (request.action === 'readCopy' ? storage : clientNodes).map((node) => ({ ...request, node })),
  );

export function repairHooks({ has, hook, random, storage }: Store): RandomHook[] {
  return has('repair') ? [() => hook({ action: 'repair', input: null, node: random.pick(storage) })] : [];
}

/** Reads the keys at every replica until they agree, or gives up. */
export async function converge(store: Store, repair: 'automatic' | 'hook', reads: readonly Request[]): Promise<void> {
  const { storage, promises, now, soFar, sleep, giveUp } = store;
  const startedAt = now();
  const patience: Nanos = (promises.repairedWithin ?? 0) + recoveryTime(store.service);
  const ofCopies = reads.map((read) =>
    read.action === 'read' && store.has('readCopy') ? { ...read, action: 'readCopy' } : read,
  );
  for (let round = 1; ; round++) {
    if (repair === 'hook') for (const node of storage) await repairAt(store, node);
    const first = soFar().operations.length;
    await store.serve(atEachNode(store, ofCopies));
    if (divergencesOf(soFar(), store).every(({ read }) => read.index < first)) return;
    const isOver =
      repair === 'hook'
        ? round === repairRounds
        : now() - startedAt > patience || repairTime(store).check(soFar()).valid === 'invalid';
    if (isOver) giveUp('the replicas did not come to agree');
    await sleep(milliseconds(200) + (now() - startedAt) / 4);
  }
}

/** Calls the hook `repair`, which must succeed unless the node is damaged. */
function repairAt(store: Store, node: NodeId): Promise<unknown> {
  const mayRefuse = damagedMinority(store.soFar(), store.promises).includes(node);
  return mayRefuse ? store.hook({ action: 'repair', input: null, node }) : completeHook(store, 'repair', node);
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
    const wasRead = await within(seconds(15), hasData);
    if (wasRead) continue;
    throw new Refusal(
      `The operation \`${action}\` never returned what \`${update}\` had stored.`,
      'Check its path, and the field that it takes from the answer. `get` returns null for a 404.',
    );
  }
  if (has('delete')) await tryOut(store, () => invocationOf({ action: 'delete', key: 'trial' }));
}
