/** Finds the requests that empty the application's tables, as a fixture does. Racing one would report a bug that no user can meet. */

import { groupBy } from '#harness/core/util/groups';
import type { Captured } from './model.ts';

const emptiesAll = /^(FLUSHALL|FLUSHDB|dropDatabase|DROP (SCHEMA|DATABASE|OWNED))\b/i;
/** Such as `TRUNCATE orders, items`, or `DELETE FROM orders` without a condition. The group has the names. */
const emptiesTables = /^(?:(?:TRUNCATE|DROP)(?: TEMPORARY)?(?: TABLE)?(?: IF EXISTS)? (.+)|DELETE FROM (\S+)$)/i;

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/\w+/g) ?? [];

/** A table that only one route uses is its scratch space, and emptying it is a part of that route's work. */
export function resetsAmong(requests: readonly Captured[], routes: readonly string[]): ReadonlySet<Captured> {
  const uses = requests.flatMap(({ calls, changes }, position) => {
    const names = [...calls.map(({ label }) => label), ...changes.map(({ table }) => table)];
    return names.map((name) => ({ table: wordsOf(name).at(-1), route: routes[position] }));
  });
  const usesByTable = groupBy(uses, ({ table }) => table);

  function isReset(statement: string, route: string | undefined): boolean {
    if (emptiesAll.test(statement)) return true;
    const [, list, single] = emptiesTables.exec(statement) ?? [];
    const isShared = (table: string): boolean => usesByTable.get(table)?.some((use) => use.route !== route) === true;
    // A long list of tables is cut off in the recording.
    return list?.endsWith('…') === true || wordsOf(list ?? single ?? '').some(isShared);
  }
  return new Set(
    requests.filter(({ calls }, position) => {
      const statements = calls.flatMap(({ request }) => request.split(';'));
      return statements.some((statement) => isReset(statement.trim().replace(/\s+/g, ' '), routes[position]));
    }),
  );
}
