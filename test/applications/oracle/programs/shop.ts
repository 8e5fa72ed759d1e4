/** The service under test. It runs in the simulator, takes its design as an argument, and prints its journal. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Defect, Design } from '../design.ts';
import {
  type Account,
  balanceAt,
  type Entry,
  entriesOf,
  existingAt,
  type Fact,
  never,
  parseJournal,
} from './journal.ts';

type Reply = readonly [status: number, json: string];

const design = JSON.parse(process.argv[2] as string) as Design;
const { defect } = design;
const file = '/tmp/journal';
const hasRestarted = existsSync(file);
const journal = hasRestarted ? parseJournal(readFileSync(file, 'utf8')) : [];
const lateMs = 0.7 * design.withinMs;
const startedAt = Date.now();
let now = startedAt;

const record = (fact: Fact): void => void journal.push({ ...fact, at: now });
const refusal = (status: number): Reply => [status, JSON.stringify({ message: design.message })];
const book = (account: Account, amount: number, until = never): void =>
  record({ type: 'booking', account, amount, from: now, until });
const charge = (order: string, id: string, from: number, until = never): void =>
  record({ type: 'charge', order, id, from, until });

/** Everything in `work` happens at one moment, and is stored in one write. */
function transaction<Result>(work: () => Result): Result {
  const start = journal.length;
  now = Date.now();
  try {
    return work();
  } finally {
    const lines = journal
      .slice(start)
      .map((entry) => `${JSON.stringify(entry)}\n`)
      .join('');
    if (lines !== '') {
      appendFileSync(file, lines);
      process.stdout.write(lines);
    }
  }
}

/** As JSON. */
function newId(order: string): string {
  const serial = journal.length;
  const int64 = 1_800_000_000_000_000_000n + BigInt(serial);
  return { key: `"${order}"`, serial: `${serial}`, text: `"ch_${serial}"`, int64: `${int64}` }[design.ids];
}

function chargeAgain({ order, id }: Pick<Entry<'charge'>, 'order' | 'id'>, from: number): void {
  charge(order, design.reusesId ? id : newId(order), from);
}

function takeOrder(order: string, cents: number): Reply {
  const orders = entriesOf(journal, 'order');
  const sinceOnset = orders.length + 1 - design.onset;
  const active = sinceOnset >= 0 && sinceOnset % design.period === 0 ? defect : undefined;
  if (defect === 'stops-working' && sinceOnset >= 0) return refusal(design.brokenStatus);
  if (defect === 'stops-after-restart' && hasRestarted) return refusal(design.brokenStatus);
  if (active === 'crashes' && entriesOf(journal, 'crash').length === 0) {
    record({ type: 'crash' });
    throw new TypeError('The shop has a bug.');
  }
  const earlier = orders.find((other) => other.order === order);
  const isNew = earlier === undefined || (defect === 'charges-repeats' && earlier.status < 300);
  const { id, status } = isNew ? { id: newId(order), status: statusOf(orders.length) } : earlier;
  if (isNew) {
    record({ type: 'order', order, id, status });
    if (status < 300) fulfil(order, id, cents, active);
    else if (defect === 'charges-declined') charge(order, id, now + design.workerMs);
    if (active === 'steady-errors' || active === 'charges-twice-then-502') return refusal(502);
  }
  if (hasRestarted && now < startedAt + design.warmUpMs) return refusal(503);
  return status < 300 ? [status, `{"id":${id},"cents":${active === 'wrong-price' ? -cents : cents}}`] : refusal(status);
}

function statusOf(index: number): number {
  if (defect !== 'oversells' && balanceAt(journal, 'sold', never - 1) >= design.stock) return 409;
  return (index % 4 === 3 && design.declineStatus) || design.acceptStatus;
}

/** @param active the defect, if it affects this order */
function fulfil(order: string, id: string, cents: number, active: Defect | undefined): void {
  const busyUntil = Math.max(now, entriesOf(journal, 'job').at(-1)?.until ?? now);
  const due = defect === 'slow-worker' ? busyUntil + design.withinMs / 8 : now + design.workerMs;
  record({ type: 'job', from: now, until: active === 'stuck-job' ? never : due });
  if (active !== 'loses-charges') charge(order, id, due, active === 'expires-charges' ? now + lateMs : never);
  if (active === 'charges-twice' || active === 'charges-twice-then-502') chargeAgain({ order, id }, due);
  if (active === 'redelivers-late') chargeAgain({ order, id }, now + lateMs);
  book(design.deposits ? 'outside' : 'ann', -cents);
  book('bob', active === 'loses-a-cent' ? cents - 1 : cents);
  book('sold', 1);
  if (defect === 'oversells-under-load') book('sold', design.stock, now + 600);
  if (active === 'not-a-number') record({ type: 'corruption' });
}

/** As JSON. Decimals are hundredths. */
function amountOf(units: number, opening = 0n): string {
  if (entriesOf(journal, 'corruption').length > 0) return '"NaN"';
  // Beyond 2^53, where a double cannot tell one cent from the next.
  if (design.amounts === 'bigint') return `"${opening * 1_000_000_000n + BigInt(units)}"`;
  const total = Number(opening) + units;
  const text = design.amounts.startsWith('decimal') ? (total / 100).toFixed(2) : String(total);
  return design.amounts.endsWith('text') ? `"${text}"` : text;
}

const views: Readonly<Record<string, () => string>> = {
  charges: () => `[${existingAt(entriesOf(journal, 'charge'), now).map(({ id }) => id)}]`,
  money() {
    const field = (account: Account, opening: bigint): string =>
      `"${account}":${amountOf(balanceAt(journal, account, now), opening)}`;
    return `{${field('bank', -5_000_000_030n)},${field('ann', 2_500_000_010n)},${field('bob', 2_500_000_020n)}}`;
  },
  stock: () => `{"sold":${amountOf(balanceAt(journal, 'sold', now))},"limit":${amountOf(design.stock)}}`,
  backlog() {
    const list = existingAt(entriesOf(journal, 'job'), now).map(({ from }) => from);
    const waiting = list.length;
    const nested = { queue: { waiting }, done: entriesOf(journal, 'job').length - waiting, time: now };
    return JSON.stringify({ number: waiting, text: `${waiting}`, list, object: { waiting }, nested }[design.backlog]);
  },
};

function route(url: string): Reply {
  const [, path = '', order = '', cents] = url.split('/');
  if (path === 'catalog' || path === 'carts') return [200, '{}'];
  if (path === 'receipts') return order.endsWith('5') ? refusal(422) : [200, '{}'];
  if (path === 'orders') {
    const reply = takeOrder(order, Number(cents));
    record({ type: 'reply', status: reply[0] });
    return reply;
  }
  const view = views[path];
  if (view === undefined) return refusal(404);
  const isBusy = defect === 'unreadable-under-load' && entriesOf(journal, 'reply').some(({ at }) => at > now - 900);
  record({ type: 'read', path, status: isBusy ? 503 : 200 });
  return isBusy ? refusal(503) : [200, view()];
}

function workInBackground(): void {
  if (design.background === 'renewals') charge('renewal', newId(`renewal-${journal.length}`), now);
  if (design.background === 'transfers') {
    book('bank', -7);
    book('ann', 7);
  }
  if (defect === 'growing-backlog') record({ type: 'job', from: now, until: never });
}

transaction(() => {
  record({ type: 'start' });
  for (let index = 0; index < design.oldCharges && !hasRestarted; index++) charge('old', newId(`old-${index}`), 0);
  const last = entriesOf(journal, 'order').findLast(({ status }) => status < 300);
  if (defect === 'redelivers-after-restart' && last !== undefined) chargeAgain(last, now + lateMs);
});
setInterval(() => transaction(workInBackground), 1000);
createServer((request, response) => {
  const [status, json] = transaction(() => route(request.url ?? ''));
  if (status === 0) return;
  response.statusCode = status;
  setTimeout(() => response.setHeader('content-type', 'application/json').end(json), design.replyMs);
}).listen(8080);
