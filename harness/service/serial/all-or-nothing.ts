/**
 * All or nothing: after a fault, a step has its whole effect or none, and the whole if its client saw success. A retry then
 * behaves as it does without faults.
 */
import { sideOf } from '../../core/calls/match.ts';
import type { CallFault } from '../../core/faults/cluster.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { milliseconds } from '../../core/model/define.ts';
import { stepNameOf } from '../../core/model/flow-step.ts';
import type { Operation } from '../../core/model/types.ts';
import { type Batch, batchesOf, isEffect, lastOf } from '../crash/batches.ts';
import { familyOf, linkOf, startOf } from '../crash/traffic.ts';
import { type Instance, isAccepted, isError, type Lab, withOutput } from './lab.ts';
import { callsOf, type Learned } from './learn.ts';
import { type Depth, type Diagnosis, intoTrap, type Point, record, type Spot, spotOf, type Trial } from './point.ts';
import type { Assessment, Observation, Reference } from './references.ts';
import { type Plan, Scene } from './scene.ts';
import { statementsOf } from './statements.ts';

const maxRetries = 6;
const neverSent = 'never sent';

const windows = {
  cut: (text: string) => `lost its connection before \`${text}\``,
  'lose-reply': (text: string) => `lost the reply to \`${text}\``,
  hold: (text: string) => `was slow to send \`${text}\``,
  'kill-after': (text: string) => `was killed after \`${text}\``,
} as const satisfies Partial<Record<CallFault, unknown>>;
type Fault = keyof typeof windows;

interface References {
  readonly answered: Reference;
  readonly unanswered: readonly Reference[];
}

export function faultPoints(lab: Lab, learned: Learned): Point[] {
  const { step, calls } = learned;
  const references = referencesOf(lab, step);
  const effects = batchesOf(calls).filter(isEffect);
  const killable = lab.session.controls.cluster.nodes.map(serviceOf);
  function faultsAt(batch: Batch): readonly Fault[] {
    const [{ from, transaction }] = batch;
    const next = effects.slice(effects.indexOf(batch) + 1).find(([other]) => other.from === from);
    const isEarly = (other: Batch): boolean =>
      linkOf(other[0]) !== linkOf(batch[0]) &&
      other[0].from === from &&
      startOf(other[0]) > (transaction?.calls[0]?.sentAt ?? Number.POSITIVE_INFINITY) &&
      startOf(other[0]) < startOf(batch[0]);
    const applies: Readonly<Record<Fault, boolean>> = {
      cut: !batch[0].isPoll,
      'lose-reply': sideOf('lose-reply', lastOf(batch)) !== undefined,
      // Another service has been told of something that is not committed yet.
      hold: effects.some(isEarly),
      // A restart is slow, and between two writes to one store a cut does the same.
      'kill-after': killable.includes(serviceOf(from)) && (next === undefined || linkOf(next[0]) !== linkOf(batch[0])),
    };
    return (Object.keys(windows) as Fault[]).filter((fault) => applies[fault]);
  }
  const points = effects.flatMap((batch) =>
    faultsAt(batch).map((fault) => pointOf(lab, learned, fault, spotOf(batch, calls, fault), references)),
  );
  return lab.session.isIdempotent(step) ? [repeatPoint(lab, learned, references.answered), ...points] : points;
}

function referencesOf(lab: Lab, step: string): References {
  const reference = (name: string, isSent: boolean, isAnswered: boolean): Reference => ({
    name,
    runs: [],
    async perform(isThorough) {
      const scene = await Scene.open(lab, step);
      const operation = isSent ? await lab.perform(scene.instances[0] as Instance, step) : undefined;
      return conclude(lab, scene, step, isAnswered ? operation : undefined, { isThorough });
    },
  });
  return {
    answered: reference('without a fault', true, true),
    unanswered: [reference(neverSent, false, false), reference('done, but not answered', true, false)],
  };
}

/** Notes what the client can see, and retries if it did not see success. */
async function conclude(
  lab: Lab,
  scene: Scene,
  step: string,
  first: Operation | undefined,
  plan: Plan,
): Promise<Observation> {
  const { session } = lab;
  const accepted = [first !== undefined && isAccepted(first)];
  const operations = first === undefined ? [] : [first];
  const view = (): Instance[] => [operations.reduce(withOutput, scene.instances[0] as Instance)];

  await scene.repeat(plan, () => scene.note('at once', view()));
  if (!accepted[0]) {
    let last: Operation | undefined;
    let hasEffect = false;
    await scene.repeat(plan, async () => {
      // A retry that changed nothing may have met a dead connection, or a lock that will expire.
      for (let count = 0; !hasEffect && count < maxRetries; count++) {
        if (count > 0) await session.controls.sleep(milliseconds(200 * count));
        last = await lab.perform(scene.instances[0] as Instance, step);
        hasEffect = (await scene.collect()) || isAccepted(last);
        if (!isError(last) || plan.expected === undefined) break;
      }
      operations[first === undefined ? 0 : 1] = last as Operation;
      await scene.note('retry', view(), [last as Operation]);
    });
  }
  if (plan.isThorough) await scene.probe(view(), [step]);
  return scene.observation(accepted, operations);
}

function pointOf(lab: Lab, learned: Learned, fault: Fault, spot: Spot, references: References): Point {
  const { step } = learned;
  const point: Point = {
    id: `${step}/${spot.id}`,
    action: step,
    call: `${spot.caller} → ${spot.text}`,
    fault,
    window: `${spot.caller} ${windows[fault](spot.text)}`,
    rank: Object.keys(windows).indexOf(fault),
    attempt: (depth) => attempt(lab, learned, { point, spot, depth }),
    references: ({ accepted: [isAnswered] }) => (isAnswered ? [references.answered] : references.unanswered),
    diagnose: (trial, assessment) =>
      diagnose(
        learned,
        `In \`${stepNameOf(step)}\`, ${point.window}`,
        `${spot.caller}${fault === 'hold' ? '/slow-commit' : ''}`,
        trial,
        assessment,
      ),
  };
  return point;
}

async function attempt(
  lab: Lab,
  learned: Learned,
  { point, spot, depth }: { point: Point; spot: Spot; depth: Depth },
): Promise<Trial | undefined> {
  const { session } = lab;
  const { step } = learned;
  const scene = await Scene.open(lab, step);
  const instance = scene.instances[0] as Instance;
  const { operation: pending, hit } = await intoTrap(lab, spot.trap(instance.key), () => lab.send(instance, step));
  if (hit === undefined) return lab.untilDone([pending()]).then(() => undefined);
  const heal = record(lab, point, hit, [instance.key]);
  const tail = lab.tails.get(step);
  if (point.fault === 'hold') await session.controls.sleep(tail?.pause ?? milliseconds(500));
  const healed = await heal();
  const operation = await session.ended(pending);
  const isKill = point.fault === 'kill-after';
  if (tail !== undefined && isAccepted(operation)) {
    session.status('waiting for the rest of its calls');
    // A worker repeats the call that failed, perhaps after a pause.
    const isRepeated = !isKill && point.fault !== 'hold' && spot.call.from !== learned.calls[0]?.from;
    await lab.untilMade(operation, [...tail.writes, ...(isRepeated ? [familyOf(spot.call)] : [])], lab.patience());
  }
  await lab.untilDone([{ ...operation, returnedAt: session.now() }]);
  const statements = statementsOf(await callsOf(session, operation), hit.call, point.fault);
  const expected = point.references(scene.observation([isAccepted(operation)], []));
  const until = depth === 'patient' ? session.now() + lab.patience() : 0;
  const observation = await conclude(lab, scene, step, operation, { isThorough: depth !== 'quick', until, expected });
  if (tail !== undefined) await untilWorking(lab, step, tail.writes);
  return { ...observation, ...healed, statements };
}

/** A worker has no port that shows that it is back. If it were not, the next point would miss its work. */
async function untilWorking(lab: Lab, step: string, writes: readonly string[]): Promise<void> {
  const [instance] = await lab.before(step, 1);
  const operation = await lab.perform(instance as Instance, step);
  if (isAccepted(operation) && (await lab.untilMade(operation, writes, 2 * lab.patience())))
    await lab.untilDone([operation]);
}

/** An idempotent step has its effect once, however often it is sent. */
function repeatPoint(lab: Lab, learned: Learned, once: Reference): Point {
  const { step } = learned;
  return {
    id: `${step}/repeat`,
    action: step,
    call: 'the client',
    fault: 'repeat',
    window: `\`${stepNameOf(step)}\` sent twice`,
    rank: -1,
    async attempt(depth) {
      const scene = await Scene.open(lab, step);
      const first = await lab.perform(scene.instances[0] as Instance, step);
      const second = await lab.perform(scene.instances[0] as Instance, step);
      const observation = await conclude(lab, scene, step, first, {
        isThorough: depth !== 'quick',
      });
      return { ...observation, operations: [first, second], statements: [], evidence: ['the request was sent twice'] };
    },
    references: () => [once],
    diagnose: () => ({
      ...describe('repeated-effect', learned),
      happened: `\`${stepNameOf(step)}\` is idempotent and was sent twice`,
      otherwise: 'After one request',
    }),
  };
}

const remedies = {
  'partial-effect':
    'Make all writes in one transaction. For a message or a call to another service, write it to an outbox table in that transaction, and send it from there.',
  'lost-effect':
    'Answer and acknowledge only after the work is durable. Queue a job after the commit, from an outbox, and retry a call that fails.',
  'repeated-effect':
    'Give each outside call an idempotency key, and store the key of a request in the same transaction as its effect.',
};

const describe = (anomaly: keyof typeof remedies, { step, like }: Learned) => ({
  id: `${anomaly}/${like}`,
  anomaly,
  requests: [stepNameOf(step)],
  remedy: remedies[anomaly],
});

function diagnose(
  learned: Learned,
  window: string,
  place: string,
  { accepted: [isAnswered] }: Observation,
  { differences, reference }: Assessment,
): Diagnosis {
  const counts = differences.filter(({ aspect }) => aspect === 'count');
  const isMore = ({ value, expected }: (typeof counts)[number]): boolean =>
    Number(expected) > 0 && Number(value) > Number(expected);
  const anomaly = !isAnswered ? 'partial-effect' : counts.some(isMore) ? 'repeated-effect' : 'lost-effect';
  return {
    ...describe(anomaly, learned),
    id: `${anomaly}/${learned.like}/${place}`,
    isOfNearest: true,
    happened: `${window}. The request ${isAnswered ? 'succeeded' : 'failed after a part of its work'}`,
    otherwise: isAnswered
      ? 'Without the fault'
      : reference.name === neverSent
        ? 'Without the request'
        : 'After the whole step',
  };
}
