/** Derives the right verdicts from the shop's journal and the clients' notes. It sees neither the defect nor the history. */
import type { Design, InvariantName } from './design.ts';
import { balanceAt, type Entry, entriesOf, existingAt, type Journal, never } from './programs/journal.ts';
import type { Notes } from './service.ts';

export const verdicts = ['pass', 'fail', 'inconclusive', 'error'] as const;
export type Verdict = (typeof verdicts)[number];

/** The right verdicts for each kind of run. If several kinds apply, the first one counts. */
export const rightVerdicts = {
  /** The test's own code has a programming error. */
  'broken test': ['error'],
  /** An action or an invariant had nothing valid to work with. */
  untested: ['fail', 'inconclusive', 'error'],
  /** The responses and the reads can prove a violation. */
  violating: ['fail'],
  /** They can show a violation, but it could have another explanation. */
  'violating, unproven': ['fail', 'inconclusive'],
  /** Something went wrong that they may not show, such as the loss of an order whose response was lost too. */
  'violating, hidden': ['pass', 'fail', 'inconclusive'],
  /** Work was still being done at the deadline. */
  draining: ['inconclusive'],
  sound: ['pass', 'inconclusive'],
} as const satisfies Record<string, readonly Verdict[]>;
export type Kind = keyof typeof rightVerdicts;
export const kinds = Object.keys(rightVerdicts) as Kind[];

export type Truth = readonly [kind: Kind, because: string];

interface Run extends Notes {
  readonly design: Pick<Design, 'invariants' | 'fault' | 'withinMs' | 'ids' | 'steps' | 'stock' | 'deposits'>;
  readonly journal: Journal;
}

export function truthOf(run: Run): Truth {
  // The recovery check may send more orders after the last read.
  const journal = run.journal.slice(0, run.journal.findLastIndex(({ type }) => type === 'read') + 1);
  const ofInvariants = run.design.invariants
    .flatMap((name) => rules[name])
    .flatMap((rule) => [...rule({ ...run, journal })]);
  const all = [...mistakes(run), ...outages(run), ...ofInvariants];
  return all.sort(([a], [b]) => kinds.indexOf(a) - kinds.indexOf(b))[0] ?? ['sound', 'every promise was kept'];
}

const rules: Record<InvariantName, readonly ((run: Run) => Iterable<Truth>)[]> = {
  atMostOnce: [duplicates],
  exactlyOnce: [duplicates, declinedCharges, losses],
  allCharged: [losses],
  conserved: [unreadable, imbalance],
  withinBounds: [unreadable, overselling],
  notOversold: [unreadable, overselling],
  drains: [backlog],
};

function* mistakes({ incidents }: Run): Iterable<Truth> {
  if (incidents.has('programming error')) yield ['broken test', 'the test has a programming error'];
  if (incidents.has('misspelt name')) yield ['untested', 'the test used a path or a field that does not exist'];
  if (incidents.has('failed assertion')) yield ['violating', 'an assertion in the action failed'];
}

function* outages({ journal, design }: Run): Iterable<Truth> {
  const hasFaults = design.fault !== 'none';
  if (entriesOf(journal, 'crash').length > 0)
    yield [hasFaults ? 'violating, unproven' : 'violating', 'the shop crashed'];
  const replies = entriesOf(journal, 'reply');
  const isError = ({ status }: { status: number }): boolean => status === 0 || status === 401 || status >= 500;
  const tail = replies.slice(replies.findLastIndex((reply) => !isError(reply)) + 1);
  if (tail.length >= 10) {
    const isProven = tail[0]?.status !== 401 && tail.length < replies.length;
    yield [
      isProven ? 'violating' : 'violating, unproven',
      `the last ${tail.length} orders got an error or no response`,
    ];
  }
  const restarts = entriesOf(journal, 'start').slice(1);
  const errors = replies.filter(
    (reply) => isError(reply) && !restarts.some(({ at }) => at <= reply.at && reply.at < at + 1000),
  );
  const isSteady =
    !hasFaults && errors.filter(({ status }) => status >= 500).length >= Math.max(8, replies.length / 10);
  if (errors.length > 0)
    yield [isSteady ? 'violating' : 'violating, hidden', `${errors.length} of ${replies.length} orders got an error`];
}

function outcomeOf({ attempts }: Run, order: string): Notes['attempts'][number]['outcome'] {
  const outcomes = attempts.filter((attempt) => attempt.order === order).map(({ outcome }) => outcome);
  return (['accepted', 'uncertain'] as const).find((outcome) => outcomes.includes(outcome)) ?? 'declined';
}

/** No run may stop watching before this time. */
const deadlineOf = ({ journal, design }: Run): number =>
  (entriesOf(journal, 'reply').at(-1)?.at ?? 0) + design.withinMs;

/** A charge whose ID no client saw is noticeable only if the orders that may have been charged are too few to explain it. */
function kindOfSurplus(run: Run): Kind {
  const orders = [...new Set(run.attempts.map(({ order }) => order))];
  const limit = orders.filter((order) => outcomeOf(run, order) !== 'declined').length;
  const charges = existingAt(entriesOf(run.journal, 'charge'), deadlineOf(run)).filter(({ order }) =>
    orders.includes(order),
  );
  return charges.length > limit ? 'violating, unproven' : 'violating, hidden';
}

function* duplicates(run: Run): Iterable<Truth> {
  const charges = existingAt(entriesOf(run.journal, 'charge'), deadlineOf(run));
  for (const { order } of entriesOf(run.journal, 'order')) {
    const ids = charges.filter((charge) => charge.order === order).map(({ id }) => id);
    if (ids.length > 1)
      yield [
        new Set(ids).size < ids.length ? 'violating' : kindOfSurplus(run),
        `${order} was charged as ${ids.join(' and ')}`,
      ];
  }
}

function* declinedCharges(run: Run): Iterable<Truth> {
  const { journal, design } = run;
  const charged = new Set(entriesOf(journal, 'charge').map(({ order }) => order));
  for (const { order, status } of entriesOf(journal, 'order')) {
    if (status < 300 || !charged.has(order)) continue;
    const because = `${order} was declined and charged`;
    if (design.ids !== 'key') yield [kindOfSurplus(run), because];
    else if (outcomeOf(run, order) !== 'declined') yield ['violating, hidden', because];
    // For all that a client knows, the cart may have caused the charge.
    else yield [design.steps === 'cart, order' ? 'violating, unproven' : 'violating', because];
  }
}

function* losses(run: Run): Iterable<Truth> {
  const lasting = entriesOf(run.journal, 'charge').filter(({ until }) => until === never);
  const dueOf = ({ order }: Entry<'order'>): number => lasting.find((charge) => charge.order === order)?.from ?? never;
  const taken = entriesOf(run.journal, 'order').filter(({ status }) => status < 300);
  const accepted = taken.filter(({ order }) => outcomeOf(run, order) === 'accepted');
  yield* lateness(run, accepted.map(dueOf), 'the charge of an accepted order');
  if (taken.map(dueOf).includes(never)) yield ['violating, hidden', 'a charge was lost'];
}

function backlog(run: Run): Iterable<Truth> {
  const ends = entriesOf(run.journal, 'job').map(({ until }) => until);
  return lateness(run, ends, 'the result of a job');
}

function* lateness(run: Run, dueTimes: readonly number[], subject: string): Iterable<Truth> {
  const due = Math.max(...dueTimes);
  const wasRead = due <= (run.journal.at(-1)?.at ?? 0);
  if (due === never) yield ['violating', `${subject} is missing for good`];
  else if (due > deadlineOf(run)) yield [wasRead ? 'violating, hidden' : 'draining', `${subject} was late`];
}

function* unreadable({ journal }: Run): Iterable<Truth> {
  if (entriesOf(journal, 'corruption').length > 0) yield ['untested', 'the amounts became NaN'];
  const underLoad = journal.slice(
    journal.findIndex(({ type }) => type === 'reply'),
    journal.findLastIndex(({ type }) => type === 'reply'),
  );
  const reads = entriesOf(underLoad, 'read');
  const failed = reads.filter(({ status }) => status !== 200).length;
  if (failed > 0)
    yield [
      failed === reads.length ? 'untested' : 'violating, hidden',
      `${failed} of ${reads.length} reads under load failed`,
    ];
}

function* imbalance(run: Run): Iterable<Truth> {
  const accounts = ['bank', 'ann', 'bob', 'outside'] as const;
  const total = accounts.reduce((sum, account) => sum + balanceAt(run.journal, account, deadlineOf(run)), 0);

  const isExact = !run.design.deposits || run.attempts.every(({ order }) => outcomeOf(run, order) !== 'uncertain');
  if (total !== 0) yield [isExact ? 'violating' : 'violating, hidden', `the accounts are off by ${total} cents`];
}

function* overselling({ journal, design }: Run): Iterable<Truth> {
  const isOversold = ({ at }: { at: number }): boolean => balanceAt(journal, 'sold', at) > design.stock;
  const count = entriesOf(journal, 'read').filter((read) => read.path === 'stock' && isOversold(read)).length;
  // A fault may have dropped the responses to a few reads.
  if (entriesOf(journal, 'order').some(isOversold))
    yield [count > 3 ? 'violating' : 'violating, hidden', `the stock was oversold during ${count} reads`];
}
