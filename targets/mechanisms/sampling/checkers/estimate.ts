/**
 * An estimate lies as near to the truth as its sample promises. How near that is says Hoeffding's inequality, which holds for any
 * population: a sound sample is convicted less than once in a million runs. The truth is counted from the history.
 */
import { isAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import {
  type Anomaly,
  abstained,
  type Checker,
  invalid,
  unknown,
  valid,
} from '../../../../harness/core/model/verdict.ts';
import type { Part } from '../sampling.ts';

const name = 'estimate';
const alpha = 1e-6;

interface Estimate {
  readonly share: number;
  readonly parts: readonly Part[];
}

export const estimate = (): Checker => ({
  name,
  check(history) {
    const asked = history.operations.filter(
      ({ action, completion }) => action === 'estimate' && completion.type === 'ok',
    );
    const judged = asked.map((one) => judge(history, one, alpha / asked.length));
    const anomalies = judged.flatMap(({ anomaly }) => anomaly ?? []);
    const widest = Math.max(0, ...judged.map(({ bound }) => bound));
    const text = `${asked.length} estimates, each to be within ${(100 * widest).toFixed(1)} % of the truth (Hoeffding, α = ${alpha})`;
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
    if (judged.some(({ bound }) => bound < 0.2)) return valid(name, text);
    // Under faults of one's own choice there may be no whole sample for long.
    const why = `not judged: ${text}, which is too wide to tell`;
    return isAsPlanned(history.header.changed) ? unknown(name, why) : abstained(name, why);
  },
});

function judge(history: History, { index, calledAt, returnedAt = calledAt, completion }: Operation, level: number) {
  const { share, parts } = (completion.type === 'ok' ? completion.output : {}) as unknown as Estimate;
  const total = parts.reduce((sum, { seen }) => sum + seen, 0);
  // Whether a node that was restarted meanwhile counted before or after it, nobody knows.
  const isVague = history.events.some(({ kind, at }) => kind === 'started' && at > calledAt && at <= returnedAt);
  if (total === 0 || isVague) return { bound: 1 };
  const spread = parts.reduce((sum, { seen, sampled }) => sum + (seen / total) ** 2 / Math.max(1, sampled), 0);
  const { least, most } = truth(history, parts, calledAt, returnedAt);
  const bound = Math.sqrt((Math.log(2 / level) / 2) * spread) + most - least;
  const off = Math.max(least - share, share - most);
  if (off <= bound) return { bound };
  const anomaly: Anomaly = {
    name: 'biased-sample',
    because: `The share of errors was estimated as ${percent(share)}, and was ${percent((least + most) / 2)}; by chance it would be off by at most ${percent(bound)}.`,
    operations: [index],
    at: returnedAt,
  };
  return { bound, anomaly };
}

/** The share of errors among all events that the nodes' processes had seen; what was just under way may count or not. */
function truth({ operations, events }: History, parts: readonly Part[], from: Nanos, to: Nanos) {
  let [certain, errors, open] = [0, 0, 0];
  for (const { node } of parts) {
    const born = events.findLast((event) => event.node === node && event.kind === 'started' && event.at <= to)?.at ?? 0;
    for (const one of operations) {
      if (one.action !== 'observe' || one.node !== node || one.calledAt > to) continue;
      const returned = one.completion.type === 'ok' ? (one.returnedAt ?? to) : Number.POSITIVE_INFINITY;
      if (returned < born || one.completion.type === 'fail') continue;
      if (returned > from || one.calledAt < born) open++;
      else {
        certain++;
        errors += (one.input as { readonly isError: boolean }).isError ? 1 : 0;
      }
    }
  }
  const all = Math.max(1, certain + open);
  return { least: errors / all, most: (errors + open) / all };
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
