// Compares values by a canonical string. Values that JSON cannot represent (a Map, a Date, a class instance) are
// rejected, because two different states with the same key would cause a wrong verdict.

/**
 * Returns a string that is equal for equal JSON-like values, regardless of property order.
 *
 * @throws TypeError for a function, a symbol or an object that is not plain.
 */
export function canonicalKey(value: unknown): string {
  switch (typeof value) {
    case 'number':
      return Object.is(value, -0) ? '0' : `${value}`;
    case 'string':
      return JSON.stringify(value);
    case 'boolean':
      return value ? 'true' : 'false';
    case 'undefined':
      return 'undefined';
    case 'bigint':
      return `${value}n`;
    case 'object':
      return value === null ? 'null' : Array.isArray(value) ? arrayKey(value) : objectKey(value);
    default:
      throw new TypeError(`cannot compare a ${typeof value} by value; give the model a key()`);
  }
}

/** Whether two values have the same canonical key. Builds keys only for objects. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  return canonicalKey(a) === canonicalKey(b);
}

function arrayKey(values: readonly unknown[]): string {
  let key = '[';
  for (let i = 0; i < values.length; i++) key += i === 0 ? canonicalKey(values[i]) : `,${canonicalKey(values[i])}`;
  return `${key}]`;
}

function objectKey(value: object): string {
  const prototype: unknown = Object.getPrototypeOf(value);
  // A plain object from another realm (a worker, an iframe) has a different Object.prototype, so test the chain's
  // length.
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    const name = (value as { constructor?: { name?: string } }).constructor?.name ?? 'object';
    throw new TypeError(`cannot compare a ${name} by value; give the model a key()`);
  }
  let key = '{';
  for (const name of Object.keys(value).sort()) {
    const property = (value as Record<string, unknown>)[name];
    // As in JSON, an undefined property equals an absent one.
    if (property !== undefined) key += `${JSON.stringify(name)}:${canonicalKey(property)},`;
  }
  return `${key}}`;
}
