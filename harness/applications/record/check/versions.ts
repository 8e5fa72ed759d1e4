/** Pairs each row or list item with its earlier version. The data says what identifies it, so lists in answers need no schema. */
import type { Json, JsonObject } from '#harness/core/model/types';
import { without } from '#harness/core/util/groups';
import { isObject } from '#harness/service/json';

/** `identity` is the value by which the two were paired, such as the name of an account. */
type Versions = readonly [before: Json, after: Json, identity: string];

/** Items that are in both lists, such as the versions of a row in between, are left out. */
export function versionsOf(before: readonly Json[], after: readonly Json[]): readonly Versions[] {
  if (before.length === 0 || after.length === 0) return [];
  if (![...before, ...after].every(isObject)) return inOrder(before, after);
  const [old, current] = [before, after].map((items) => items.map((item) => JSON.stringify(item))) as [
    string[],
    string[],
  ];
  const parse = (text: string): JsonObject => JSON.parse(text);
  const [gone, come] = [without(old, current).map(parse), without(current, old).map(parse)];
  const [fewer, more] = gone.length < come.length ? [gone, come] : [come, gone];
  const names = Object.keys(fewer[0] ?? {});
  const at =
    (fields: readonly string[]) =>
    (row: JsonObject): string =>
      fields.map((name) => JSON.stringify(row[name])).join(' ');
  const unchanged = names.filter((name) => without(fewer.map(at([name])), more.map(at([name]))).length === 0);
  // One field, all fields that did not change, or the name of the only field, as for a Redis key.
  const identities = [...names.map((name) => at([name])), at(unchanged), (row: JsonObject) => Object.keys(row).join()];
  let best: readonly Versions[] = [];
  for (const identityOf of identities) {
    if (best.length === fewer.length) break;
    const [from, to] = [gone, come].map((rows) => new Map(rows.map((row) => [identityOf(row), row])));
    if (from?.size !== gone.length || to?.size !== come.length) continue;
    const found = [...to].flatMap(([identity, row]): Versions[] =>
      from.has(identity) ? [[from.get(identity) as Json, row, identity]] : [],
    );
    if (found.length > best.length) best = found;
  }
  return best.length === 0 && names.length === 1 ? inOrder(gone, come) : best;
}

/** Without an identity, only a list that has kept its length and is more than reordered can be followed. */
function inOrder(before: readonly Json[], after: readonly Json[]): readonly Versions[] {
  const textsOf = (items: readonly Json[]): string[] => items.map((item) => JSON.stringify(item));
  if (before.length !== after.length || without(textsOf(before), textsOf(after)).length === 0) return [];
  return before.map((item, index) => [item, after[index] as Json, '']);
}
