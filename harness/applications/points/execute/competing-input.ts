import type { Json } from '#harness/core/model/types';
import { isObject } from '#harness/service/json';

/**
 * An input that competes with `original`: it is the same, except for the parts that the action never repeats, such as an ID.
 * Sending those twice would break a promise that the client makes.
 *
 * @param examples many inputs of the action
 */
export function competingInput(original: Json, fresh: Json, examples: readonly (Json | undefined)[]): Json {
  if (isObject(original) && isObject(fresh)) {
    const fields = Object.entries(original).map(([name, value]) => {
      const column = examples.map((example) => (isObject(example) ? example[name] : undefined));
      return [name, competingInput(value, fresh[name] ?? value, column)] as const;
    });
    return Object.fromEntries(fields);
  }
  const values = examples.filter((example) => example !== undefined).map((example) => JSON.stringify(example));
  return new Set(values).size < values.length ? original : fresh;
}
