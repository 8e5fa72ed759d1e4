/** Tells a broken guarantee of a watch, with the part of its stream in which that happened. */
import { counted, truncate } from '#harness/core/measure/format';
import type { Operation } from '#harness/core/model/types';
import type { Anomaly, ExcerptRow } from '#harness/core/model/verdict';
import type { Received } from '#workloads/search/play/watches';
import { endOf, type Watch } from './evidence.ts';

export interface Breach {
  readonly name: keyof typeof titles;
  readonly watch: Watch;
  /** Completes "the watch at n1 …". */
  readonly what: string;
  /** The place of the wrong event in the watch's stream, or of the event before which one is missing. */
  readonly position: number;
  /** What is missing there. */
  readonly missing?: string;
  readonly remark: string;
  /** The other operations that prove it. */
  readonly proof: readonly Operation[];
}

const titles = {
  'watch-gap': 'Gap in a watch',
  'watch-repeat': 'Repeated event',
  'watch-order': 'Events out of order',
  'watch-invented': 'Invented event',
};
const neighbours = 3;

export const changeText = ({ key, value }: Pick<Received, 'key' | 'value'>): string =>
  value === null ? `the deletion of ${truncate(key, 40)}` : `${truncate(key, 40)} = ${truncate(String(value), 40)}`;

export const eventText = (event: Received): string => `${changeText(event)} (version ${event.version})`;

export const watchName = ({ operation: { index, node } }: Watch): string => `the watch #${index} at ${node}`;

/** Describes the breach that showed first. */
export function anomalyOf(breaches: readonly [Breach, ...Breach[]]): Anomaly {
  const first = breaches.reduce((earliest, one) => (endOf(one.watch) < endOf(earliest.watch) ? one : earliest));
  const { name, watch, what, proof } = first;
  const { input } = watch.operation;
  const start = input === null ? 'from the time of its start' : `from version ${input}`;
  const extent = breaches.length === 1 ? '' : ` (${counted(breaches.length, 'case')})`;
  return {
    name,
    because: `${titles[name]}: ${watchName(watch)} ${what}${extent}.`,
    operations: [...new Set([...proof, watch.operation].map(({ index }) => index))],
    at: endOf(watch),
    excerpt: { title: `What ${watchName(watch)} received, ${start}:`, rows: rowsOf(first) },
  };
}

function rowsOf({ watch: { events }, position, missing, remark }: Breach): ExcerptRow[] {
  const rows: ExcerptRow[] = events.map((event) => ({ text: eventText(event) }));
  const wrong = { text: missing ?? eventText(events[position] as Received), remark };
  rows.splice(position, missing === undefined ? 1 : 0, wrong);
  const [from, to] = [Math.max(0, position - neighbours), position + neighbours + 1];
  const leftOut = (count: number): ExcerptRow[] => (count > 0 ? [{ text: `… ${counted(count, 'more event')}` }] : []);
  return [...leftOut(from), ...rows.slice(from, to), ...leftOut(rows.length - to)];
}
