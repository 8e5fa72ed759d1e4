/** Tries the points whose state exists only once in a stack: the very first request, and the last unit of seeded data. */

import { isWrite } from '../../core/calls/effects.ts';
import { without } from '../../core/util/groups.ts';
import { tableOf } from './calls/traffic.ts';
import { createdTwice, hasTwoWinners, serverError, type WrongAnswer } from './check/answers.ts';
import { factsOf } from './check/facts.ts';
import { findingNotes } from './check/findings.ts';
import { isRowCount, isVisible } from './check/rules.ts';
import { FlowRunner, Refusal } from './execute/flows.ts';
import { Repeater } from './execute/repeater.ts';
import { execute } from './execute/schedule.ts';
import { observerOf } from './learn/flows.ts';
import { whyRefused } from './learn/pairs.ts';
import type { Baseline, Execution, Fact, FlowPoint } from './model.ts';
import { anomalyOf } from './report/finding.ts';
import { skipped, type Tried } from './run.ts';

/** What the first run has learned, and what the later ones add, by the group of a point. */
interface Known {
  readonly flows: FlowRunner;
  /** How many requests a new stack accepts one after the other. */
  readonly limits: Map<string, number>;
}

export const postponed = (point: FlowPoint, known: Known): Tried => ({
  ...skipped('it needs a new stack'),
  onNewStack({ executor }) {
    let flows: FlowRunner | undefined;
    return {
      learn: async () => true,
      plan: async () => ({ all: [point], ordered: [point] }),
      named: () => [point],
      async tryPoint() {
        executor.background = known.flows.executor.background;
        flows = new FlowRunner(executor, await observerOf(executor));
        for (const [step, tail] of known.flows.tails) flows.tails.set(step, tail);
        // The first requests of a process are slow.
        for (const [step, latency] of known.flows.latencies) flows.latencies.set(step, 4 * latency);
        const tried = await tryOn(flows, point, known).catch((error: unknown) => {
          if (error instanceof Refusal) return skipped(`on a new stack, ${whyRefused(error.operation)}`);
          throw error;
        });
        const isGivenUp = tried.outcome === 'SKIPPED' && tried.onNewStack === undefined;
        return {
          ...tried,
          ...(isGivenUp && { note: `Not tried, because ${tried.because}.` }),
          holds: await executor.settle(),
        };
      },
      async finish() {
        executor.note(findingNotes.compared, { points: 1 });
        return true;
      },
      close: () => void flows?.observer.close(),
    };
  },
});

async function tryOn(flows: FlowRunner, point: FlowPoint, known: Known): Promise<Tried> {
  const { action, group, schedule, variant } = point;
  const limit = known.limits.get(group);
  if (variant?.isCounted && limit === undefined) {
    const repeater = new Repeater(flows, action, schedule.setup ?? {});
    await repeater.upTo(known.flows.executor.requests().length);
    if (!repeater.isAtLimit || repeater.accepted === 0) return skipped('a new stack did not show the limit');
    known.limits.set(group, repeater.accepted);
    return postponed(point, known);
  }
  const setup = { ...schedule.setup, used: (limit ?? 1) - 1 };
  const tried = await execute(flows, { ...schedule, setup }, { point });
  if (tried.injected === undefined) return skipped('on a new stack, the request did not make this call');
  const { inconclusive, evidence } = tried.injected;
  if (inconclusive) return { holds: true, outcome: 'INCONCLUSIVE', because: inconclusive };
  const wrongAnswer = limit === undefined ? atFirstUse(tried) : await atLimit(flows, point, tried);
  if (wrongAnswer === undefined) {
    const table = limit === undefined ? filledTwice(tried) : undefined;
    const doubt = table
      ? `each added a row to \`${table}\`. No read of the flow shows it`
      : serverError(tried, []) && 'one got HTTP 500';
    const suspicion = doubt && { suspicion: `Two \`${action}\` requests overlapped on a new stack, and ${doubt}.` };
    return { holds: true, outcome: 'PASS', evidence: [evidence], ...suspicion };
  }
  const nearest = { baseline: point.baselines[0] as Baseline, runs: [], differences: [] };
  const finding = anomalyOf(
    { ...point, schedule: { ...schedule, setup } },
    { ...nearest, kind: 'answers', tried, all: [], wrongAnswer },
  );
  flows.executor.note(findingNotes.finding, finding);
  return { holds: true, outcome: 'FAIL', because: `the finding ${finding.id}`, evidence: [evidence], finding };
}

/** There is only one try, so an error counts only with its cause. */
function explainedError(tried: Execution): WrongAnswer | undefined {
  const error = serverError(tried, []);
  return error?.name === 'server-error' && error.cause ? error : undefined;
}

/** The next request must be refused, or this stack has another limit than the one that was counted. */
async function atLimit(
  flows: FlowRunner,
  { action, schedule }: FlowPoint,
  tried: Execution,
): Promise<WrongAnswer | undefined> {
  if (!hasTwoWinners(tried)) return explainedError(tried);
  const next = new Repeater(flows, action, schedule.setup ?? {});
  await next.upTo(1);
  return next.isAtLimit ? { name: 'two-winners' } : undefined;
}

const heldInserts = ({ calls, injected }: Execution) => calls.filter(({ label }) => label === injected?.call.label);

/** The table that got the rows of the held insert from both requests. In the first run, only one request made that insert. */
function filledTwice(tried: Execution): string | undefined {
  const [first, second] = heldInserts(tried).filter(isWrite);
  if (!first || !second || /\bselect\b/i.test(first.request)) return undefined;
  const rows = first.request.split(/\)\s*,\s*\(/).length;
  const isTable = ({ subject }: Fact): boolean => subject.split('.').at(-1) === tableOf(first)?.split('.').at(-1);
  return [...factsOf(tried).values()].find(
    (fact) => isRowCount(fact) && isTable(fact) && Number(fact.value) === 2 * rows,
  )?.subject;
}

/** A client sees the second row if a read lists both, if the request fails from then on, or if each client got its own. */
function atFirstUse(tried: Execution): WrongAnswer | undefined {
  if (heldInserts(tried).some(({ isError }) => isError)) return explainedError(tried);
  const table = filledTwice(tried);
  if (table === undefined) return undefined;
  const facts = [...factsOf(tried).values()];
  const added = facts.filter(({ aspect }) => aspect === 'added');
  const isListed = (column: Fact): boolean =>
    added.some((fact) => isVisible(fact) && without(column.value.split(', '), fact.value.split(', ')).length === 0);
  const isBroken = facts.some(({ subject, value }) => subject === tried.operations[0]?.action && value === 'fails');
  const isSeen = isBroken || added.filter(({ subject }) => subject === table).some(isListed);
  return isSeen ? { name: 'created-twice', column: table } : createdTwice(tried, [], [table]);
}
