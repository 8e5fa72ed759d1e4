/**
 * Finds the limit of a recorded write, such as the stock that an order takes from. It repeats the write until the
 * application refuses it, and saves the state in which one unit is left. Two requests then race for that unit.
 */

import { formatCount } from '#harness/core/measure/format';
import type { Operation } from '#harness/core/model/types';
import { asserted, lastItem } from '#harness/core/util/asserted';
import { isAccepted } from '#harness/service/actions/answers';
import { partsOf } from '#harness/service/actions/edits';
import { leavesOf } from '#harness/service/json';
import { factsOfRows } from '../check/facts.ts';
import { isIgnored } from '../check/rules.ts';
import { type Instance, withOutput } from '../execute/flows.ts';
import { isLimit, throttlePause } from '../execute/repeater.ts';
import { type Counter, counterIn, defaultTries, extension, pairOf, pointsAt, usesUp } from '../learn/limits.ts';
import { noteUnstaged, type PairContext, pointsOf, whyRefused } from '../learn/pairs.ts';
import type { Competitors, Fact, Setup, StepProfile } from '../model.ts';
import type { Points } from '../subject.ts';
import type { Recorded } from './model.ts';
import { type RestoreMethod, restore, type Saved, save } from './restore/methods.ts';
import type { RecordedRewinding } from './restore/rewinding.ts';
import { sessionsAt } from './restore/sessions.ts';
import { type RecordedRunner, recordedInstance } from './runner.ts';

const sameClient: Competitors = { own: [], hasSameName: true, isSameUser: true };

interface LimitProbe {
  readonly flows: RecordedRunner;
  readonly write: Recorded;
  readonly method: RestoreMethod;
  /** The requests that each competitor sends first, such as those that fill a cart. */
  readonly own: readonly Recorded[];
  readonly lowered?: Setup['lowered'];
}

interface Repeats {
  /** What each accepted request changed. */
  readonly effects: readonly (readonly Fact[])[];
  /** The first request that was refused, or that was accepted without any effect, as with "sold out" in an HTTP 200. */
  readonly refused?: Operation;
  /** The state before the last request that had an effect, with the clients that are ready to send the write. */
  readonly last?: Saved | undefined;
}

/** Whether the recorded write lowered a stored number, as an order lowers a stock. */
export function lowersNumber(flows: RecordedRunner, { changes }: Recorded): boolean {
  const facts = factsOfRows(changes, flows.originOf([])).filter((fact) => !isIgnored(fact, flows.profile));
  const recounted = facts.filter(({ aspect }) => aspect === 'count').map(({ subject }) => subject);
  return facts.some(
    ({ aspect, value, subject }) => aspect === 'sum' && Number(value) < 0 && !recounted.includes(subject),
  );
}

/** Returns the points at which two requests race for a write's last unit. Notes why if the race cannot be set up. */
export async function limitPoints(flows: RecordedRunner, rewinding: RecordedRewinding, context: PairContext): Points {
  const [profile] = context.steps as [StepProfile];
  const { request: write, method } = rewinding.proofOf(profile.step);
  flows.executor.progress(['step', `looking for a limit of \`${write.route}\``]);
  const found = await rewinding.repairs.withRetry(method, () => findLimit({ flows, write, method, own: [] }, profile));
  if (found.kind === 'absent') return [];
  if (found.kind === 'unreachable')
    return noteUnstaged(context, pairOf(profile, { competitors: sameClient }, true), found.reason);

  const pair = pairOf(profile, found.setup, !found.isSilent, found.counter);
  rewinding.atLimit.set(write.step, found.last);
  const points = await (found.isSilent ? pointsOf(context, pair, 0) : pointsAt(context, pair));
  if (typeof points === 'string') return noteUnstaged(context, pair, points);
  return points.length > 0 ? points : noteUnstaged(context, pair, 'the limit did not show again after a rewind');
}

interface Limit {
  readonly kind: 'found';
  readonly setup: Setup;
  /** Beyond the limit, a request succeeds without an effect, so only the data can show a race. */
  readonly isSilent: boolean;
  readonly counter: Counter | undefined;
  readonly last: Saved;
}

/** `unreachable`: there may be a limit, but no race can be set up at it. `absent`: there is no sign of a limit. */
type LimitOutcome = Limit | { readonly kind: 'unreachable'; readonly reason: string } | { readonly kind: 'absent' };

/**
 * Sends the write twice to see whether it uses something up, and if so goes on to the limit. It tries one client first,
 * and then competitors that each send their own earlier requests.
 */
async function findLimit(alone: LimitProbe, profile: StepProfile): Promise<LimitOutcome> {
  const { flows, write } = alone;
  const { effects, refused } = await repeat(alone, 2);
  const [first = [], second = []] = effects;
  const counter = counterIn(first, second);
  if (counter !== undefined || usesUp(second, profile.tables)) return reachLimit(alone, counter);

  // A cart is paid only once, but many carts may share a stock.
  const withCompetitors = { ...alone, own: ownRequestsOf(flows, write) };
  const competing = withCompetitors.own.length > 0 ? await repeat(withCompetitors, 2) : { effects: [] };
  const [ofOwner = [], ofCompetitor = []] = competing.effects;
  const shared = counterIn(ofOwner, ofCompetitor);
  const isLastUnit = competing.effects.length === 1 && competing.refused?.action === write.step;
  if (shared !== undefined || (isLastUnit && lowersNumber(flows, write))) return reachLimit(withCompetitors, shared);
  if (competing.effects.length === 2 || !lowersNumber(flows, write)) return { kind: 'absent' };
  const outcome = refused && !isAccepted(refused) ? whyRefused(refused) : 'has no such effect';
  const reason = `it lowers a number, but ${outcome} if it is sent again. Let a test take the last unit, and then ask for one more`;
  return { kind: 'unreachable', reason };
}

/** Repeats the write until it is refused. If that would take many requests, it first tries to start with less stock. */
async function reachLimit(search: LimitProbe, counter: Counter | undefined): Promise<LimitOutcome> {
  const { flows, write } = search;
  const requestsLeft = counter && counter.by < 0 ? Math.floor(counter.start / -counter.by) : 0;
  const lowered = counter && requestsLeft > defaultTries ? loweringOf(search, counter) : undefined;
  if (lowered !== undefined) {
    const repeats = await repeat({ ...search, lowered }, 2);
    if (repeats.refused && repeats.last) return confirmLimit({ ...search, lowered }, repeats, counter);
  }
  if (requestsLeft > extension * defaultTries) {
    const reason = `\`${counter?.column}\` lasts for about ${formatCount(requestsLeft)} more requests: let the test start with less`;
    return { kind: 'unreachable', reason };
  }
  const tries = Math.max(defaultTries, requestsLeft);
  const repeats = await repeat(search, tries + 1);
  if (repeats.refused !== undefined) return confirmLimit(search, repeats, counter);
  flows.unlimited.set(write.route, tries);
  return { kind: 'absent' };
}

/**
 * Decides whether the refusal that ended the repeats shows a lasting limit, and not an error or a rate limit. It may
 * send the write once more, so the state must still be the one that the repeats have left.
 */
async function confirmLimit(search: LimitProbe, repeats: Repeats, counter: Counter | undefined): Promise<LimitOutcome> {
  const { flows, write, own, lowered } = search;
  const { effects, last } = repeats;
  const refused = asserted(repeats.refused, 'the repeats ended with a refusal');
  const competitors = { own: own.map(({ step }) => step), hasSameName: own.length === 0, isSameUser: true };
  const setup = { competitors, used: effects.length - 1, ...(lowered && { lowered }) };
  if (last !== undefined && isAccepted(refused)) return { kind: 'found', counter, last, setup, isSilent: true };

  const refusal = `${whyRefused(refused)} after ${effects.length} requests`;
  if (last === undefined || !isLimit(refused))
    return { kind: 'unreachable', reason: `${refusal}, which is not taken for a limit` };
  await flows.executor.controls.sleep(throttlePause(flows.executor));
  const later = await flows.perform(lastItem(last.instances), write.step);
  if (isAccepted(later)) return { kind: 'unreachable', reason: `${refusal}, but only for a while` };
  return { kind: 'found', counter, last, setup, isSilent: false };
}

/** Restores the state before the write, and sends the write `total` times, or until it is refused or has no effect. */
async function repeat(search: LimitProbe, total: number): Promise<Repeats> {
  const { flows, write, own } = search;
  const effects: (readonly Fact[])[] = [];
  let client = await begin(search);
  let last: Saved | undefined;
  while (effects.length < total) {
    flows.executor.progress(['wait', `looking for a limit of \`${write.route}\` (${effects.length} accepted)`]);
    // The competitor fills its cart first, because that may be refused once the last unit is gone.
    const competitor = await sendAll(flows, client, own);
    const clients = own.length === 0 ? [client] : [client, { ...competitor, key: `${competitor.key}-rival` }];
    const before = await save(flows, clients);
    await flows.observer.drain();
    const operation = await flows.perform(client, write.step);
    if (!isAccepted(operation)) return { effects, refused: operation, last };
    const { stores } = await flows.observer.drain();
    const effect = factsOfRows(stores, flows.originOf([])).filter((fact) => !isIgnored(fact, flows.profile));
    if (effect.length === 0) return { effects, refused: operation, last };
    effects.push(effect);
    last = before;
    client = competitor;
  }
  return { effects, last };
}

/**
 * Restores the state before the write, and returns the client that is to send it. With `lowered`, it goes back to the
 * request that set the counter, sends that request with the lower number, and replays the writes in between.
 */
async function begin({ flows, write, method, lowered }: LimitProbe): Promise<Instance> {
  if (lowered === undefined) {
    await restore(flows, write, method);
    return recordedInstance;
  }
  const creator = flows.requestOf(lowered.step);
  await restore(flows, creator, method);
  const created = await flows.perform({ ...recordedInstance, edit: lowered.edit }, creator.step);
  const between = flows.requests.slice(creator.position + 1, write.position);
  const needed = between.filter(({ role, gives }) => role === 'write' || gives.length > 0);
  return sendAll(flows, withOutput(recordedInstance, created), needed);
}

async function sendAll(flows: RecordedRunner, start: Instance, requests: readonly Recorded[]): Promise<Instance> {
  let client = start;
  for (const { step } of requests) client = withOutput(client, await flows.perform(client, step));
  return client;
}

/**
 * Returns the requests that a competitor must send before `write`: the latest write that created something which
 * `write` refers to, such as a cart, and the writes that have used the same thing since.
 */
function ownRequestsOf(flows: RecordedRunner, write: Recorded): readonly Recorded[] {
  const sessions = sessionsAt(flows, write);
  const producers = write.needs.filter((given) => !sessions.includes(given)).map(({ producer }) => producer);
  const earlier = flows.neighbours.before(write).filter(({ role }) => role === 'write');
  const creator = earlier.findLast(({ position }) => producers.includes(position));
  if (creator === undefined) return [];
  return [creator, ...earlier.filter(({ needs }) => needs.some(({ producer }) => producer === creator.position))];
}

/** Finds the request that set the counter, and returns an edit of its body that leaves enough for only one write. */
function loweringOf({ flows, write }: LimitProbe, counter: Counter): Setup['lowered'] {
  for (const { step, exchange, changes } of flows.neighbours.before(write).toReversed()) {
    if (!changes.some(({ table }) => counter.column.startsWith(`${table}.`))) continue;
    const { body } = partsOf(exchange.path, exchange);
    const at = [...leavesOf(body, ['body'])].filter(([, leaf]) => Number(leaf) === counter.start).map(([path]) => path);
    if (at.length > 0) return { step, edit: { do: 'set', at, to: -counter.by } };
  }
  return undefined;
}
