/** Keys that can be found in the requests to a dependency, whatever their format. No key is a part of another. */
import type { StubExchange } from '#harness/core/measure/stub-traffic';
import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { type Dependency, nameOf, requestsTo } from './dependency.ts';

type Prefix = 'key' | 'value' | 'event';

/** Later names have nine digits. They start with 999, as none of the short ones does. */
const lastShortNumber = 9989;
const longNumbers = 999_000_000;

/** Returns a function that gives `key0001`, `key0002` and so on. */
export function createNames(prefix: Prefix, alreadyUsed = 0): () => string {
  let count = alreadyUsed;
  return () => {
    count++;
    return `${prefix}${count > lastShortNumber ? longNumbers + count : String(count).padStart(4, '0')}`;
  };
}

/** How many names `createNames` has given, up to and including this one. */
export const countUpTo = (name: string): number => Number(name.replace(/^\D+/, '')) % longNumbers;

/** Finds both forms: `key0001` and `key999010000`. */
export const namesIn = (prefix: Prefix, text: string): string[] => [
  ...new Set(text.match(new RegExp(`${prefix}(999\\d{6}|\\d{4})`, 'g'))),
];

export const keysOf = ({ path, text }: StubExchange): string[] => namesIn('key', `${path} ${text}`);

export const withKey = (requests: readonly StubExchange[], key = ''): StubExchange[] =>
  requests.filter(({ path, text }) => path.includes(key) || text.includes(key));

/** @throws Refusal unless a request to the dependency has the key of the operation */
export async function requireKey(
  { within, soFar }: StepControls,
  which: Dependency,
  { action, key }: Operation,
  delay: Nanos = 0,
): Promise<void> {
  const request = await within(seconds(5) + delay, () => withKey(requestsTo(soFar(), which), key)[0]);
  if (request !== undefined) return;
  throw new Refusal(
    `The operation \`${action}\` succeeded, but no request to \`${nameOf(which)}\` had its key \`${key}\`.`,
    'Send `key` in a field that the service passes on to this host, in the path, the query or an uncompressed body.',
  );
}
