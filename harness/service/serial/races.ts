/** Serial equivalence: two steps that overlap must end as one of their serial orders does, or with a clean refusal. */
import { isSql } from '../../core/calls/transactions.ts';
import { milliseconds } from '../../core/model/define.ts';
import { stepNameOf } from '../../core/model/flow-step.ts';
import type { Operation } from '../../core/model/types.ts';
import { type Batch, batchesOf, isEffect, mayWrite } from '../crash/batches.ts';
import { type NumberedCall, signatureOf } from '../crash/traffic.ts';
import { type Instance, isAccepted, type Lab, withOutput } from './lab.ts';
import { callsOf, commonCalls, type Learned } from './learn.ts';
import { type Depth, type Diagnosis, intoTrap, type Point, record, type Spot, spotOf, type Trial } from './point.ts';
import type { Assessment, Observation, Reference } from './references.ts';
import { type Plan, Scene } from './scene.ts';
import { statementsOf } from './statements.ts';

type Side = 0 | 1;

interface Pair {
  /** In the order of the flow. Both are sent from the state before the first. */
  readonly steps: readonly [Learned, Learned];
  /** Who sends the second one, if it is not the same client. Another user has a name of their own, and the same input. */
  readonly from?: 'another-user' | 'another-session';
}

const isTwice = ({ steps: [a, b], from }: Pair): boolean => a === b && from === undefined;
const otherOf = (side: Side): Side => (side === 0 ? 1 : 0);
const partnerOf = ({ steps, from }: Pair, held: Side): string => from ?? steps[otherOf(held)].step;

/** @param isWanted whether any point of this step with this partner is */
export async function racePoints(
  lab: Lab,
  steps: readonly Learned[],
  isWanted: (step: string, ending: string) => boolean,
): Promise<Point[]> {
  const touches = (a: Learned, b: Learned): boolean =>
    [...a.tables].some(
      (table) => b.tables.has(table) || b.calls.some(({ request }) => request.includes(table.split('.').at(-1) ?? '')),
    );
  const pairs = steps.flatMap((a, index): Pair[] => [
    ...steps
      .slice(index)
      .filter((b) => a === b || touches(a, b) || touches(b, a))
      .map((b): Pair => ({ steps: [a, b] })),
    { steps: [a, a], from: 'another-user' },
    // The lock on the row of their session would keep two requests apart.
    ...([...a.tables].some((table) => /session/i.test(table))
      ? [{ steps: [a, a], from: 'another-session' } as const]
      : []),
  ]);
  const points: Point[] = [];
  for (const pair of pairs) {
    const [a, b] = pair.steps;
    const sides = (a === b ? ([0] as const) : ([0, 1] as const)).filter((side) =>
      isWanted(pair.steps[side].step, `/with/${partnerOf(pair, side)}`),
    );
    if (sides.length === 0) continue;
    const secondCalls: (readonly NumberedCall[])[] = [];
    const references = referencesOf(lab, pair, secondCalls);
    if (a !== b || pair.from === 'another-session') {
      lab.session.status(`trying \`${b.step}\` before \`${a.step}\``);
      const { runs, perform } = references.get('1,0') as Reference;
      while (runs.length < 2 && runs.every(({ accepted }) => accepted[1])) runs.push(await perform(false));
      if (!runs.every(({ accepted }) => accepted[1])) continue;
    }
    for (const side of sides) {
      // From an earlier state, a step may send other statements.
      const calls = side === 0 ? a.calls : commonCalls(secondCalls);
      points.push(...edgesOf(calls).map((batch) => pointOf(lab, pair, side, spotOf(batch, calls, 'hold'), references)));
    }
  }
  return points;
}

/**
 * Every write outside a transaction, and the first write and the commit of each one. A write to a table that the request has read
 * counts as the first, because an application may touch a session or a counter before it reads what it will change.
 */
function edgesOf(calls: readonly NumberedCall[]): readonly Batch[] {
  const tableOf = ({ label }: NumberedCall): string | undefined => label.split(' ')[1];
  const followsRead = (write: NumberedCall): boolean =>
    calls.slice(0, calls.indexOf(write)).some((call) => !mayWrite(call) && tableOf(call) === tableOf(write));
  function isFirstWrite(call: NumberedCall): boolean {
    const writes = calls.filter((other) => other.transaction === call.transaction && mayWrite(other));
    return isSql(call) && call.transaction !== undefined && (writes.find(followsRead) ?? writes[0]) === call;
  }
  const batches = batchesOf(calls).filter(([{ isPoll }]) => !isPoll);
  // Requests often share one connection to Redis. The second then waits behind a held write, and only a held read lets both read first.
  function isSharedRead(batch: Batch, index: number): boolean {
    const next = batches.slice(index + 1).find(([{ connection }]) => connection === batch[0].connection);
    return batch[0].protocol === 'redis' && next !== undefined && isEffect(next);
  }
  return batches.filter((batch, index) => isEffect(batch) || batch.some(isFirstWrite) || isSharedRead(batch, index));
}

/** By their order of sides. A request that is left out stands for a clean refusal. */
function referencesOf(lab: Lab, pair: Pair, secondCalls: (readonly NumberedCall[])[]): ReadonlyMap<string, Reference> {
  const orders: readonly (readonly Side[])[] = [[0, 1], [1, 0], [0], [1], []];
  const nameOf = (order: readonly Side[]): string =>
    order.length === 0
      ? 'neither'
      : `${order.map((side) => requestNames(pair)[side]).join(', then ')}${order.length === 1 ? ' alone' : ''}`;
  async function perform(order: readonly Side[], isThorough: boolean): Promise<Observation> {
    const scene = await open(lab, pair);
    const operations: (Operation | undefined)[] = [undefined, undefined];
    for (const side of order) {
      const operation = await lab.perform(instanceOf(scene, pair, side), pair.steps[side].step, side);
      operations[side] = operation;
      if (order.join() !== '1,0' || side === 0) continue;
      secondCalls.push(await callsOf(lab.session, operation));
      if (!isAccepted(operation) && (pair.steps[0] !== pair.steps[1] || pair.from === 'another-session'))
        return scene.observation([false, false], []);
    }
    return conclude(scene, pair, operations, { isThorough });
  }
  return new Map(
    orders
      .filter((order) => !isTwice(pair) || order[0] !== 1)
      .map((order) => [
        order.join(),
        { name: nameOf(order), runs: [], perform: (isThorough) => perform(order, isThorough) },
      ]),
  );
}

const open = (lab: Lab, { steps, from }: Pair): Promise<Scene> =>
  Scene.open(lab, steps[0].step, from === 'another-user' ? 2 : 1);

function instanceOf({ instances }: Scene, { from }: Pair, side: Side): Instance {
  const instance = (instances[side] ?? instances[0]) as Instance;
  return side === 1 && from === 'another-session' ? { ...instance, inSecondSession: true } : instance;
}

async function conclude(
  scene: Scene,
  pair: Pair,
  bySide: readonly (Operation | undefined)[],
  plan: Plan,
): Promise<Observation> {
  const operations = bySide.filter((operation) => operation !== undefined);
  const own = (side: Side): Instance =>
    bySide
      .slice(side, side + 1)
      .filter((one) => one !== undefined)
      .reduce(withOutput, instanceOf(scene, pair, side));
  const start = instanceOf(scene, pair, 0);
  const accepted = bySide.map((operation) => operation !== undefined && isAccepted(operation));
  const twice = operations.filter(isAccepted).map((operation) => withOutput(start, operation));
  const views =
    pair.from === 'another-user'
      ? [own(0), own(1)]
      : isTwice(pair) && twice.length > 0
        ? twice
        : [operations.reduce(withOutput, start)];
  await scene.repeat(plan, () => scene.note('at once', views));
  // Which of two equal requests came first is unknown, so later steps get the output of neither.
  if (plan.isThorough)
    await scene.probe(
      isTwice(pair) ? [start] : views,
      pair.steps.map(({ step }) => step),
    );
  return scene.observation(isTwice(pair) ? accepted.toSorted().toReversed() : accepted, operations);
}

function pointOf(lab: Lab, pair: Pair, held: Side, spot: Spot, references: ReadonlyMap<string, Reference>): Point {
  const other = otherOf(held);
  const { step } = pair.steps[held];
  const names = requestNames(pair);
  const isCommit = /COMMIT/.test(spot.call.label);
  const point: Point = {
    id: `${step}/${spot.id}/with/${partnerOf(pair, held)}`,
    action: step,
    call: `${spot.caller} → ${spot.text}`,
    fault: isTwice(pair) ? 'itself' : (pair.from?.replace('-', ' ') ?? names[other]),
    window: `\`${stepNameOf(step)}\` held before \`${spot.text}\`, while ${pair.from !== undefined ? `${pair.from.replace('-', ' ')}'s` : isTwice(pair) ? 'a second one' : `\`${names[other]}\``} ran`,
    rank: (pair.from === undefined ? 0 : 2) + Number(isCommit),
    attempt: (depth) => race(lab, pair, held, spot, point, depth),
    references({ accepted }) {
      const orders = [
        isCommit ? [held, other] : [other, held],
        [0, 1],
        [1, 0],
        ([0, 1] as const).filter((side) => accepted[side]),
      ];
      return [...new Set(orders.flatMap((order) => references.get(order.join()) ?? []))];
    },
    diagnose: (trial, assessment) => diagnose(pair, held, trial, assessment),
  };
  return point;
}

async function race(
  lab: Lab,
  pair: Pair,
  held: Side,
  spot: Spot,
  point: Point,
  depth: Depth,
): Promise<Trial | undefined> {
  const { session } = lab;
  const scene = await open(lab, pair);
  const send = (side: Side) => lab.send(instanceOf(scene, pair, side), pair.steps[side].step, side);
  const { operation: first, hit } = await intoTrap(lab, spot.trap(instanceOf(scene, pair, held).key), () => send(held));
  if (hit === undefined) return lab.untilDone([first()]).then(() => undefined);
  const heal = record(
    lab,
    point,
    hit,
    scene.instances.map(({ key }) => key),
  );
  const second = send(otherOf(held));
  await untilEndedOrBlocked(lab, pair.steps[otherOf(held)], second);
  const releasedAt = session.now();
  const healed = await heal();
  const both = [await session.ended(first), await session.ended(second)] as const;
  await lab.untilDone(both);
  const statements = statementsOf(await callsOf(session, both[0]), hit.call, 'held', {
    operation: both[1],
    releasedAt,
  });
  const isPatient = depth === 'patient' && pair.steps.some(({ step }) => lab.tails.has(step));
  const bySide = held === 0 ? both : both.toReversed();
  const expected = point.references(scene.observation(bySide.map(isAccepted), []));
  const plan = { isThorough: depth !== 'quick', until: isPatient ? session.now() + lab.patience() : 0, expected };
  return { ...(await conclude(scene, pair, bySide, plan)), ...healed, statements };
}

/** A correct application may make the second request wait for the first: in a database, or in a process, where no call shows it. */
async function untilEndedOrBlocked(lab: Lab, learned: Learned, operation: () => Operation): Promise<void> {
  const { session } = lab;
  const { calledAt: since, key = '' } = operation();
  const usual = (learned.operation.returnedAt ?? 0) - learned.operation.calledAt;
  const pause = lab.tails.get(learned.step)?.pause ?? 0;
  async function isOver(): Promise<boolean> {
    if (operation().returnedAt !== undefined && session.isQuiet(since, key, Math.min(pause, milliseconds(300))))
      return true;
    if (session.now() - since < usual) return false;
    const isStuck = (await session.calls.flush()).some(
      (call) =>
        call.sentAt >= since &&
        session.now() - call.sentAt > milliseconds(300) + usual &&
        !session.background.has(signatureOf(call)),
    );
    return isStuck || lab.observer.isBlocked();
  }
  await session.until(isOver, milliseconds(1000) + 4 * usual + pause, milliseconds(10));
}

function requestNames({ steps: [a, b], from }: Pair): readonly [string, string] {
  const [first, second] = [stepNameOf(a.step), stepNameOf(b.step)];
  return [
    first,
    from !== undefined ? `${from.replace('-', ' ')}'s ${second}` : a === b ? `a second ${second}` : second,
  ];
}

const remedies = {
  'lost-update':
    'Lock the row before you read it (`SELECT … FOR UPDATE`), change it in one statement (`SET n = n + 1`), or let the write require the version that was read.',
  'duplicate-effect':
    'Let the store refuse the second write, with a unique constraint or `INSERT … ON CONFLICT`. A check before the write, or a lock in one process, does not.',
  'write-skew':
    'Let both requests lock one row, such as the parent, before they check anything. Or use serializable transactions and retry them, or a foreign key.',
};

function diagnose(pair: Pair, held: Side, { accepted }: Observation, { differences }: Assessment): Diagnosis {
  const [a, b] = pair.steps;
  const names = requestNames(pair);
  const counts = differences.filter(
    ({ aspect, path, source }) => aspect === 'count' && path === '' && source !== 'client',
  );
  const hasMore = counts.some(({ value, expected }) => Number(value) > Number(expected));
  const anomaly = counts.length === 0 ? 'lost-update' : a === b && hasMore ? 'duplicate-effect' : 'write-skew';
  const subject =
    a === b
      ? `${pair.from === 'another-user' ? "Two users'" : 'Two'} \`${names[0]}\` requests`
      : `\`${names[0]}\` and \`${names[1]}\``;
  const result = ['both failed', 'one succeeded', 'both succeeded'][accepted.filter(Boolean).length];
  return {
    // Two users who share a row race as one user does.
    id: `race/${[...new Set([a.like, b.like])].sort().join('+')}`,
    anomaly,
    happened: `${subject} overlapped and ${result}`,
    otherwise: 'One after the other',
    requests: held === 0 ? names : names.toReversed(),
    remedy: remedies[anomaly],
  };
}
