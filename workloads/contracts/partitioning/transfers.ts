/** Transfers between two shards. Each pair of accounts has one transfer at a time, always of 1 and in one direction. */
import { breaches } from '../../../checkers/lib/breaches.ts';
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault } from '../../../harness/core/model/steps.ts';
import type { History, Invocation, NodeId, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { needsOperation } from '../parts/definition.ts';
import { successesOf } from '../parts/history.ts';
import { limit, type Measurement, noiseOf } from '../parts/limits.ts';
import { acknowledgedAt, lastFaultChange } from '../parts/rows/reads.ts';
import { counted, inBatches } from '../parts/rows/rows.ts';
import { tryOut } from '../parts/try-out.ts';
import type { Promises } from './options.ts';
import { needsTwoShards, type Shards, scenario, twoOf } from './shards.ts';

type Pair = readonly [from: string, to: string];

const openingBalance = 1_000_000;
const pairsPerRound = 6;

const transferOf = ([from, to]: Pair): Invocation => ({
  action: 'transfer',
  key: from,
  input: { from, to, amount: 1 },
});
const balancesOf = (pair: Pair): Invocation => ({ action: 'balances', key: pair[0], input: pair });

export const transfers = scenario({
  name: 'transfers',
  about:
    'Transfers between two shards run over slow links while their balances are read. Each shard crashes in turn, and then the client node.',
  needs: [needsOperation('transfer'), needsTwoShards],
  nemeses: ['slow', 'crash', 'kill'],
  duration: ({ atomicWithin = 0 }) => seconds(12) + atomicWithin,
  checkers: transferCheckers,
  async steps(shards, owners) {
    const { promises, now } = shards;
    const [source, target] = twoOf(shards, owners);
    const node = shards.router();
    const victims = promises.survives === 'nothing' ? [] : [...new Set([target, source, node])];
    const [trial, ...pairs] = (await open(shards, source, target, 1 + pairsPerRound * (victims.length || 1))) as [
      Pair,
      ...Pair[],
    ];
    for (const invocationOf of [balancesOf, transferOf]) await tryOut(shards, () => invocationOf(trial));
    const slow = await shards.slowLinks();
    if (victims.length === 0) await round(shards, node, pairs);
    for (const [at, victim] of victims.entries()) {
      const crash = () =>
        [source, target].includes(victim) ? shards.crash(victim) : shards.inject('kill', { target: victim });
      await round(shards, node, pairs.slice(at * pairsPerRound, (at + 1) * pairsPerRound), crash);
    }
    await slow.heal();
    await shards.sleep(promises.maxStaleness);
    const { atomicWithin = seconds(1) } = promises;
    for (let from = now(), unsettled = pairs; unsettled.length > 0; await shards.sleep(atomicWithin / 10)) {
      const to = now();
      const reads = await inBatches(unsettled, (pair) => shards.insist(() => ({ ...balancesOf(pair), node })));
      unsettled = reads.filter(isHalf).map(({ input }) => input as Pair);
      if (to - from > atomicWithin + noiseOf(shards.soFar(), { from, to })) break;
    }
    const all = shards.soFar().operations.filter(({ action }) => action === 'transfer');
    const crashed = victims.length === 0 ? '' : `, while ${victims.join(', ')} crashed in turn`;
    return `${successesOf(shards.soFar(), 'transfer').length} of ${counted(all.length, 'transfer')} from ${source} to ${target} were acknowledged${crashed}`;
  },
});

async function open(shards: Shards, source: NodeId, target: NodeId, count: number): Promise<Pair[]> {
  const accountOn = (owner: NodeId): Promise<string> =>
    shards.until(seconds(60), `no account could be opened on ${owner}`, async () => {
      const key = shards.newKey();
      if ((await shards.ask('owner', key)) !== owner) return false;
      // A write with an unknown outcome could reset the account later, so it is not repeated.
      return (await shards.send({ action: 'write', key, input: openingBalance })).completion.type === 'ok' && key;
    });
  const pairs = await inBatches(Array.from({ length: count }), () =>
    Promise.all([accountOn(source), accountOn(target)]),
  );
  await shards.sleep(shards.promises.maxStaleness);
  return pairs;
}

/** The pairs start at different times, so that the crash finds their transfers at different steps. */
async function round(
  shards: Shards,
  node: NodeId,
  pairs: readonly Pair[],
  crash?: () => Promise<InjectedFault>,
): Promise<void> {
  const { send, sleep, random } = shards;
  await inBatches(pairs, (pair) => shards.insist(() => ({ ...balancesOf(pair), node })));
  let [acknowledged, running, isOver] = [0, pairs.length, false];
  const clients = pairs.map(async (pair) => {
    await sleep(milliseconds(random.int(0, 300)));
    while (!isOver) {
      const { type } = (await send({ ...transferOf(pair), node })).completion;
      // It may still be running, and isolation from the next one was not promised.
      if (type === 'info') break;
      if (type === 'ok') acknowledged++;
      await sleep(milliseconds(random.int(1, 40)));
    }
    running--;
  });
  const stop = shards.every(milliseconds(40), 4, () =>
    send({ ...balancesOf(random.pick(pairs)), node: shards.router() }),
  );
  await sleep(seconds(1.5));
  await shards.until(seconds(20), 'transfers did not keep succeeding', () => acknowledged > 0 && running > 0);
  const fault = await crash?.();
  await sleep(milliseconds(300));
  isOver = true;
  await Promise.all([...clients, stop(), fault?.heal()]);
}

function sidesOf({ completion }: Operation): readonly [debited: number, credited: number] {
  const [from, to] = completion.output as readonly [number, number];
  return [openingBalance - from, to - openingBalance];
}

const isHalf = (read: Operation): boolean => new Set(sidesOf(read)).size > 1;

function describe(read: Operation): string {
  const [[from, to], [debited, credited]] = [read.input as Pair, sidesOf(read)];
  return `the account ${from} had lost ${formatCount(debited)} and ${to} had gained ${formatCount(credited)}`;
}

/** A shrunk script may lack the writes that open the accounts. */
function readsOf(history: History): Operation[] {
  const opened = new Set(successesOf(history, 'write').map(({ key }) => key));
  return successesOf(history, 'balances').filter(({ input }) => (input as Pair).every((key) => opened.has(key)));
}

const transfersBefore = ({ operations }: History, read: Operation): Operation[] =>
  operations.filter(
    ({ action, key, calledAt }) => action === 'transfer' && key === read.key && calledAt <= acknowledgedAt(read),
  );

export function transferCheckers({ atomicWithin, snapshotReads, maxStaleness }: Promises): Checker[] {
  const applied = breaches({
    name: 'transfers',
    anomaly: 'wrong-balance',
    what: 'reads of balances',
    cases: (history) =>
      readsOf(history).map((read) => {
        const sent = transfersBefore(history, read);
        const least = sent.filter((one) => acknowledgedAt(one) + maxStaleness < read.calledAt).length;
        const count = Math.max(...sidesOf(read));
        const breach = `Wrong balance: ${describe(read)}, after ${counted(sent.length, 'transfer')} of 1, with ${least} acknowledged.`;
        return {
          at: read.calledAt,
          operations: [read.index],
          breach: count < least || count > sent.length ? breach : undefined,
        };
      }),
  });
  return [
    applied,
    limit({
      promise: 'atomicWithin',
      atMost: atomicWithin,
      unit: 'time',
      anomaly: 'partial-commit',
      measure: partialCommits,
    }),
    limit({
      promise: 'snapshotReads',
      atMost: snapshotReads ? 0 : undefined,
      unit: 'reads',
      anomaly: 'wrong-total',
      measure: halfReads,
    }),
  ];
}

function partialCommits(history: History): Measurement[] {
  return readsOf(history).map((read) => {
    const to = read.calledAt;
    const ends = transfersBefore(history, read).map(({ returnedAt = to }) => returnedAt);
    const from = Math.max(lastFaultChange(history, to), ...ends);
    const isDisturbed = history.faults.some(
      (fault) => fault.from <= to && to < (fault.until ?? Number.POSITIVE_INFINITY),
    );
    if (!isHalf(read) || isDisturbed || from > to)
      return { from: to, to, value: 0, seen: 'no transfer was seen to stay half applied' };
    const seen = `${describe(read)}, ${formatDuration(to - from)} after the last transfer and fault`;
    return { from, to, value: to - from, seen, operations: [read.index] };
  });
}

function halfReads(history: History): Measurement[] {
  const reads = readsOf(history);
  const halves = reads.filter(isHalf);
  const [first] = halves;
  const seen = `${halves.length} of ${counted(reads.length, 'read')} showed half of a transfer${first ? `: ${describe(first)}` : ''}`;
  return [{ from: 0, to: first?.calledAt ?? 0, value: halves.length, seen, operations: first ? [first.index] : [] }];
}
