/** Situations in which mirroring may harm production, or report the wrong differences. */

import { formatCount } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { JsonObject, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { withBackgroundHooks } from '#workloads/search/background';
import { needsHook, needsPromise, type ScenarioDefinition } from '../../parts/definition.ts';
import { type Dependency, degrade } from '../../parts/dependency/dependency.ts';
import { callerThrough, callsOf, forwardedTo, latencyOf } from '../../parts/dependency/forwarding.ts';
import { noteOverload } from '../../parts/overload.ts';
import { delaysOf, isSmall, leastCalls } from '../model.ts';
import type { Promises } from '../options.ts';
import { callInBulk } from './bulk.ts';

interface Mirror extends StepControls {
  readonly promises: Promises;
  call(): Promise<Operation>;
  /** Sends enough calls for about this many copies. Returns how many arrived. */
  copy(wanted: number): Promise<number>;
  /** The same, but waits only for the first copy. A queue in front of a hanging shadow may let one through now and then. */
  flood(wanted: number): Promise<number>;
  /** `copy` during a fault. */
  copyWhile(which: Dependency, fault: JsonObject, wanted: number): Promise<number>;
}

interface MirrorScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly shows?: readonly string[];
  steps(mirror: Mirror): Promise<string>;
}

const scenario = ({ shows = [], steps, ...texts }: MirrorScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: ({ promises, has }) => ({
    duration: seconds(5 + Math.min(60, 1 / promises.share)),
    // In a shrunk run, no step waits for the last copies.
    settle: seconds(1),
    nemeses: ['dependency'],
    shows,
    needsAnswer: () => true,
    async steps(controls) {
      const mirror = await mirrorOf(controls, promises);
      return withBackgroundHooks(controls, has('divergences') ? [() => readReport(controls)] : [], () => steps(mirror));
    },
  }),
});

const readReport = ({ hook, clientNodes }: StepControls) =>
  hook({ action: 'divergences', input: null, node: clientNodes[0] as NodeId });

/** How long a copy or a comparison may wait in a queue. */
const patience: Nanos = seconds(5);

/** With a small share, one step sends about this many calls, unless that gives too few copies. */
const usualCalls = 2000;

async function mirrorOf(controls: StepControls, promises: Promises): Promise<Mirror> {
  const { soFar, now, within } = controls;
  const call = await callerThrough(controls, promises.production);
  const isDelayed = (): boolean =>
    delaysOf(soFar(), promises).some(({ value }) => value > promises.addedDelay + seconds(0.25));
  const copiesSince = (since: Nanos): number => callsOf(forwardedTo(soFar(), promises.shadow, since)).length;
  const flood: Mirror['flood'] = async (wanted) => {
    const since = now();
    if (isSmall(promises.share)) {
      const affordable = Math.min(wanted, Math.max(leastCalls + 1, usualCalls * promises.share));
      await callInBulk(call, promises.share, () => copiesSince(since) >= affordable || isDelayed());
    } else {
      for (let sent = 0; sent < wanted / promises.share; sent++) {
        const isSlow = latencyOf(await call()) > promises.addedDelay;
        if (isSlow && sent + 1 >= leastCalls && isDelayed()) break;
      }
    }
    await within(patience, () => copiesSince(since) > 0);
    return copiesSince(since);
  };
  const copy: Mirror['copy'] = async (wanted) => {
    const since = now();
    const copies = (): number => copiesSince(since);
    await flood(wanted);
    for (let seen = 0; seen < Math.min(wanted, copies());) {
      seen = copies();
      await within(seconds(1), () => copies() > seen || seen >= wanted);
    }
    return copies();
  };
  return {
    ...controls,
    promises,
    call,
    copy,
    flood,
    async copyWhile(which, options, wanted) {
      const fault = await degrade(controls, which, options);
      const copies = await copy(wanted);
      await fault.heal();
      return copies;
    },
  };
}

const productionFalters = scenario({
  name: 'production-falters',
  about: 'Both versions work for at least 100 calls. Then production is slower than the shadow, and then it fails.',
  shows: ['share', 'exactCopies'],
  async steps({ promises: { production, share }, call, copy, copyWhile, vary, giveUp }) {
    if (isSmall(share)) await callInBulk(call, share, () => false);
    const healthy = await copy(vary(100, 150, 200) * share);
    if (healthy === 0) giveUp('no call was copied');
    const slow = await copyWhile(production, { latencyMs: vary(100, 125, 150) }, 10);
    if (slow === 0) giveUp('no call was copied while production was slow');
    const failed = await copyWhile(production, {}, 5);
    return `${slow} calls were copied while production was slow, and ${failed} while it failed`;
  },
});

const shadowFails = scenario({
  name: 'shadow-fails',
  about: 'The shadow answers with errors, and then closes every connection.',
  async steps({ promises: { shadow }, copy, copyWhile, vary, giveUp }) {
    await copy(vary(5, 10, 20));
    const errors = await copyWhile(shadow, {}, vary(15, 25, 40));
    if (errors === 0) giveUp('no copy reached the failing shadow');
    const closed = await copyWhile(shadow, { failure: 'close' }, 15);
    return `${errors} copies got an error, and ${closed} a closed connection`;
  },
});

/** More open copies could use up the file descriptors of a mirror that has no limit. */
const largePool = 300;
const largeQueue = { copies: 1100, mostCalls: 1500 };
/** If a smaller share of the copies reaches the hanging shadow, the others are taken to wait in a queue. */
const unqueuedShare = 0.8;
/** The copies to send, as a multiple of `maxCopies`. With 1 or less, they might never exceed that limit. */
const overload = 1.3;

const shadowHangs = scenario({
  name: 'shadow-hangs',
  about:
    'The shadow answers nothing, while enough calls are copied to fill a pool of 256 connections. If copies are held back, up to 1,500 more calls fill their queue.',
  shows: ['addedDelay', 'maxCopies'],
  async steps(mirror) {
    const { promises, copy, flood, sleep, vary, soFar, giveUp } = mirror;
    const { shadow, share, maxCopies = 0 } = promises;
    await copy(vary(10, 15, 20));
    const hang = await degrade(mirror, shadow, { failure: 'hang' });
    const wanted = overload * Math.max(100, maxCopies);
    const pool = Math.max(wanted, largePool);
    const arrived = await flood(pool);
    const holdsBack = arrived < unqueuedShare * pool && !isSmall(share);
    if (holdsBack) await flood(Math.min(largeQueue.copies, share * largeQueue.mostCalls));
    await sleep(seconds(1));
    const held = forwardedTo(soFar(), shadow, hang.since);
    const copies = callsOf(held).length;
    // A timeout would also keep the number of open copies low.
    if (!isSmall(share) && held.every(({ outcome }) => outcome === undefined))
      noteOverload(mirror, 'maxCopies', largePool / 2);
    await hang.heal();
    if (copies === 0) giveUp('no copy reached the hanging shadow');
    const calls = soFar().operations.filter(({ calledAt }) => calledAt >= hang.since);
    return `${formatCount(calls.length)} calls were sent while the shadow hung, and ${copies} copies got no answer`;
  },
});

const answersDiffer = scenario({
  name: 'answers-differ',
  about: 'The two versions agree, and then the shadow answers with errors. The report is read after each.',
  needs: [needsHook('divergences')],
  shows: ['false-divergence', 'missed-divergence'],
  async steps(mirror) {
    const { copy, vary, giveUp } = mirror;
    const atFirst = await reported(mirror);
    const equal = await copy(vary(15, 20, 30));
    if (equal === 0) giveUp('no call was copied');
    const before = await reported(mirror);
    record(
      mirror,
      'false-divergence',
      before - atFirst,
      equal,
      'calls that both stubs served were reported as different',
    );
    const errors = await diverge(mirror, before, { status: 500 }, 'that failed only in the shadow');
    return `the shadow served ${equal} copies and failed ${errors}`;
  },
});

const bodiesDiffer = scenario({
  name: 'bodies-differ',
  about:
    'The shadow answers with the same status, but another value in one compared field at a time. The report is read after each.',
  needs: [needsHook('divergences'), needsPromise('compares')],
  shows: ['missed-divergence'],
  async steps(mirror) {
    await mirror.copy(mirror.vary(5, 10));
    const proofs: string[] = [];
    for (const field of mirror.promises.compares ?? []) {
      const how = `with another \`${field}\``;
      const copies = await diverge(
        mirror,
        await reported(mirror),
        { failure: 'alter-reply', field },
        `${how} in the shadow`,
      );
      proofs.push(`${copies} copies ${how}`);
    }
    return `the shadow answered ${proofs.join(', and ')}`;
  },
});

async function reported(mirror: Mirror): Promise<number> {
  const { sleep, giveUp } = mirror;
  await sleep(seconds(0.5));
  const result = await readReport(mirror);
  return result.type === 'ok' ? Number(result.output) : giveUp(`\`divergences\` failed (${result.error})`);
}

/** On a busy host, a few copies may time out, which may or may not count as a difference. */
const record = ({ note, now }: Mirror, anomaly: string, value: number, of: number, what: string): void =>
  note(anomaly, { from: 0, to: now(), value, noise: of / 2, seen: `${value} of ${of} ${what}` });

/** Makes the shadow's answers differ, and records how many of them the report lacks. Returns how many there were. */
async function diverge(mirror: Mirror, before: number, fault: JsonObject, how: string): Promise<number> {
  const { promises, copyWhile, within, giveUp } = mirror;
  const copies = await copyWhile(promises.shadow, fault, 15);
  if (copies === 0) giveUp('no copy reached the shadow during its fault');
  const missed = async (): Promise<number> => Math.max(0, before + copies - (await reported(mirror)));
  await within(patience, async () => (await missed()) === 0);
  record(mirror, 'missed-divergence', await missed(), copies, `calls ${how} were not reported`);
  return copies;
}

export const scenarios = [productionFalters, shadowFails, shadowHangs, answersDiffer, bodiesDiffer];
