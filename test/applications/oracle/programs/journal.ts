/**
 * The shop's only state, and its record of what it did. Delayed work is entered when it is scheduled, so the record also shows
 * what a run would have seen if it had watched for longer. Times are in milliseconds.
 */

/** The time of something that does not happen. JSON has no infinity. */
export const never = Number.MAX_SAFE_INTEGER;

export type Account = 'bank' | 'ann' | 'bob' | 'outside' | 'sold';

interface Span {
  readonly from: number;
  readonly until: number;
}

export type Fact =
  | { readonly type: 'start' | 'crash' | 'corruption' }
  | { readonly type: 'order'; readonly order: string; readonly id: string; readonly status: number }
  | { readonly type: 'reply'; readonly status: number }
  | { readonly type: 'read'; readonly path: string; readonly status: number }
  | ({ readonly type: 'charge'; readonly order: string; readonly id: string } & Span)
  | ({ readonly type: 'job' } & Span)
  | ({ readonly type: 'booking'; readonly account: Account; readonly amount: number } & Span);

export type Entry<Type extends Fact['type'] = Fact['type']> = Fact & { readonly type: Type; readonly at: number };
export type Journal = readonly Entry[];

export const entriesOf = <Type extends Fact['type']>(journal: Journal, type: Type): Entry<Type>[] =>
  journal.filter((entry): entry is Entry & Entry<Type> => entry.type === type);

export const existingAt = <Item extends Span>(items: readonly Item[], time: number): Item[] =>
  items.filter(({ from, until }) => from <= time && time < until);

export const balanceAt = (journal: Journal, account: Account, time: number): number =>
  existingAt(entriesOf(journal, 'booking'), time).reduce(
    (sum, one) => sum + (one.account === account ? one.amount : 0),
    0,
  );

/** Skips other output, such as a stack trace. */
export const parseJournal = (text: string): Entry[] =>
  (text.match(/\{"type".*\}$/gm) ?? []).map((line) => JSON.parse(line) as Entry);
