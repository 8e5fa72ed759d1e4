/** Each sequence is one key that has a value. */

import { formatCount } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { History, NodeId, Operation } from '#harness/core/model/types';
import type { Given } from '../parts/definition.ts';
import { degrade, promisesOf, requestsTo } from '../parts/dependency/dependency.ts';
import { keysOf } from '../parts/dependency/keys.ts';
import { describeCancellation } from '../parts/guarded/answers.ts';
import { isOk } from '../parts/history.ts';
import { never } from '../parts/intervals.ts';
import { transitMargin } from '../parts/limits.ts';
import { cancelingWith, lateCancellation, withCancellations } from '../parts/sequences/cancellation.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { usualLanes } from '../parts/sequences/definition.ts';
import { type MoveMix, someOf } from '../parts/sequences/draw.ts';
import { drawServerError } from '../parts/sequences/inputs.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { tryOut } from '../parts/try-out.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { mayBeFullAt } from './rules/entries.ts';
import { isLoad, loadsOf } from './rules/reads.ts';
import { hasFailed } from './rules/timeline.ts';
import type { Reader } from './scenarios/reader.ts';
import { openReader } from './scenarios/reader.ts';

export const generated = sequencesPattern({
  mechanism: 'cache',
  about:
    'Keys are read in bursts, at a steady pace, after a pause and in the moment when they expire. Writes, removals, and slow or failing loads come in between.',
  model,
  sequences,
});

const changes = ['write', 'invalidate', 'refresh'] as const;
const faults = {
  slow: 'the next load is slow',
  fails: 'the next load fails',
  failsSlowly: 'the next load fails slowly',
  held: 'a load that starts now gets its value, but a late answer',
};
type LoadFault = keyof typeof faults;

type Move = CallMove | FaultMove;

interface CallMove {
  readonly action: 'read' | (typeof changes)[number];
  readonly node: NodeId;
  /** The next load is then slow, so that there is something to cancel. */
  readonly cancelAfterMs?: number;
}

interface FaultMove {
  readonly fault: LoadFault;
  /** Of a load that fails. */
  readonly status: number;
  /** The share of the longest delay that a slow load takes. */
  readonly slowness: number;
}

const usualStatus = 503;
/** Two such delays stay within the time for which `loadsPerMiss` holds. */
const slowLoad = milliseconds(450);
/** More waiting reads could take all threads of the service. Changes that overlap may reach the store and the cache in different orders. */
const maxOpen = { reads: 8, changes: 1 };

function sequences(given: Given<Promises>): Sequences<Move> {
  const { promises, service, has } = given;
  // An open breaker would look like a cached error.
  const allFaults = promisesOf(service, 'circuit-breaker') === undefined ? (Object.keys(faults) as LoadFault[]) : [];
  const cancels = has('readAndCancel') && allFaults.length > 0;
  const moveMix: MoveMix<Move> = (random) => {
    const details = () => ({ status: drawServerError(random), slowness: random.pick([0.05, 0.3, 1, 1]) });
    const nodes = someOf(random, service.clientNodes);
    const others = someOf<Move>(random, [
      { action: 'read', node: random.pick(nodes) },
      ...changes.filter(has).map((action) => ({ action, node: random.pick(nodes) })),
      ...allFaults.map((fault) => ({ fault, ...details() })),
    ]);
    const readShare = random.pick([0.5, 0.8, 1]);
    return () => (random.chance(readShare) ? { action: 'read', node: random.pick(nodes) } : random.pick(others));
  };
  return {
    times: [promises.ttl, promises.keepsFor, promises.refreshesAfter],
    count: 5,
    periods: 3,
    timingAnomalies: ['too-stale', 'cache-stampede', 'needless-load', 'blocked-read', 'cached-failure'],
    timeoutAnomalies: ['missing-value'],
    nemeses: ['dependency'],
    shows: ['ttl'],
    adapt: (call) => cancelingWith('readAndCancel', call),
    moveMix: cancels ? withCancellations(moveMix, canceled) : moveMix,
    describe: (move) => ('fault' in move ? describeFault(move) : describeCall(move)),
    async prepare(controls, newKey) {
      const reader = await openReader(controls, given, newKey);
      if (cancels) {
        await tryOut(controls, () => ({ action: 'read', key: newKey(), input: lateCancellation(given.timeout) }));
      }
      const route = loadRouteOf(controls.soFar(), promises);
      return {
        lanes: usualLanes,
        async begin(ownKey) {
          const key = ownKey();
          if (has('write')) await reader.write(key);
          await controls.sleep(transitMargin);
          return playerOf(reader, promises, key, route);
        },
        reached: (history) => reached(history, promises, controls),
      };
    },
  };
}

const canceled = (move: Move, cancelAfterMs: number): Move =>
  'action' in move && move.action === 'read' ? { ...move, cancelAfterMs } : move;

function describeCall({ action, node, cancelAfterMs }: CallMove): string {
  const call = `${action} at ${node}`;
  return cancelAfterMs === undefined ? call : `${faults.slow}; ${call}${describeCancellation(cancelAfterMs)}`;
}

function describeFault({ fault, status }: FaultMove): string {
  const fails = fault === 'fails' || fault === 'failsSlowly';
  return fails && status !== usualStatus ? `${faults[fault]} with HTTP ${status}` : faults[fault];
}

/** Undefined if writes use it too. A fault must spare those, because nothing is known about a key after a failed write. */
function loadRouteOf(history: History, { dependency }: Promises): string | undefined {
  const requests = requestsTo(history, dependency).filter((request) => keysOf(request).length > 0);
  const route = requests.find(isLoad)?.route;
  return requests.some((request) => request.route === route && !isLoad(request)) ? undefined : route;
}

function playerOf(
  reader: Reader,
  { dependency, ttl = never }: Promises,
  key: string,
  route: string | undefined,
): Player<Move> {
  const { send, sleep, newValue } = reader;
  const delay = Math.min(slowLoad, ttl / 4);
  let pending: Promise<InjectedFault> | undefined;
  const open = { reads: 0, changes: 0 };

  async function inject({ fault, status, slowness }: FaultMove): Promise<void> {
    if (route === undefined) return;
    const scope = { route, contains: key };
    if (fault === 'held') {
      const held = await degrade(reader, dependency, { ...scope, failure: 'hang-reply', times: 1 });
      return sleep(slowness * delay).then(held.heal);
    }
    const latencyMs = Math.ceil((slowness * delay) / milliseconds(1));
    const answers = { slow: { latencyMs }, fails: { status }, failsSlowly: { status, latencyMs } };
    const replaced = pending;
    pending = degrade(reader, dependency, { ...scope, answers: [answers[fault]] });
    await Promise.all([pending, replaced?.then(({ heal }) => heal())]);
  }

  function call({ action, node, cancelAfterMs }: CallMove): Promise<Operation> {
    if (cancelAfterMs === undefined) return send({ action, node, key, input: action === 'write' ? newValue() : null });
    const slowed = inject({ fault: 'slow', status: usualStatus, slowness: 1 });
    return slowed.then(() => send({ action, node, key, input: { cancelAfterMs } }));
  }

  return {
    async play(move) {
      if ('fault' in move) return route === undefined ? 'skipped' : inject(move).then(() => []);
      const kind = move.action === 'read' ? 'reads' : 'changes';
      if (open[kind] >= maxOpen[kind]) return 'skipped';
      open[kind]++;
      const operation = await call(move);
      open[kind]--;
      return [operation];
    },
    async finish() {
      await (await pending)?.heal();
      // A refresh in the background belongs to this sequence too.
      await sleep(delay + transitMargin);
    },
  };
}

function reached(history: History, promises: Promises, { giveUp }: StepControls): string {
  const reads = history.operations.filter(({ action }) => action === 'read');
  const answered = reads.filter(isOk).length;
  const loads = loadsOf(history, promises);
  if (answered < reads.length / 10) giveUp('nearly all reads failed');
  const failed = formatCount(loads.filter(hasFailed).length);
  const proof = `${formatCount(answered)} reads were answered with ${formatCount(loads.length)} loads, of which ${failed} failed`;
  const mayBeFull = promises.keepsFor !== undefined && mayBeFullAt(history, promises) < never;
  return mayBeFull ? `${proof}; later ones did not check \`keepsFor\`, because the cache may have been full` : proof;
}
