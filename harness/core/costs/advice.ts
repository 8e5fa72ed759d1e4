/** What governs a loss or an outage, and what to change. `result.json` stores it with the row of its fault. */
import { uniqBy } from 'es-toolkit';
import type { Place } from '../model/configuration-report.ts';

export interface Advice {
  readonly on: 'loss' | 'outage';
  /** Absent if no setting prevents it. */
  readonly setting?: GoverningSetting;
  /** One or two sentences: what to change, or why nothing helps. */
  readonly remedy: string;
  /** A sentence on what that change costs. */
  readonly price?: string;
}

export interface GoverningSetting {
  readonly name: string;
  /** As the server has it now. */
  readonly value: string;
  /** The line of the user's files that sets it. Absent if none does. */
  readonly setAt?: Place;
}

/** Losses come first. The advice on one of them keeps its order. */
export const addAdvice = (a: readonly Advice[] = [], b: readonly Advice[] = []): Advice[] =>
  uniqBy([...a, ...b], (advice) => JSON.stringify(advice)).sort((one, other) => one.on.localeCompare(other.on));

export function describeAdvice({ setting, remedy, price }: Omit<Advice, 'on'>): string {
  const sentences = price === undefined ? [remedy] : [remedy, `Price: ${price}`];
  if (setting === undefined) return sentences.join(' ');
  const { name, value, setAt } = setting;
  const place = setAt === undefined ? '' : ` (${setAt.file}:${setAt.line})`;
  return [`\`${name}\` is ${value === '' ? 'not set' : `\`${value}\``}${place}.`, ...sentences].join(' ');
}
