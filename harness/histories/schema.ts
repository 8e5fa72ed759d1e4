/** Small functions that validate parsed JSON without copying it. */

export interface Issue {
  readonly path: readonly string[];
  readonly expected: string;
  readonly found: unknown;
}

export type Fields = Readonly<Record<string, unknown>>;
export type Schema = (value: unknown) => Issue | undefined;

const mismatch = (expected: string, found: unknown): Issue => ({ path: [], expected, found });
const within = (name: string, issue: Issue): Issue => ({ ...issue, path: [name, ...issue.path] });

export const isRecord = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

// The result of JSON.parse is always JSON, so such a field only has to be present.
export const json: Schema = (value) => (value === undefined ? mismatch('a value', value) : undefined);
export const string: Schema = (value) => (typeof value === 'string' ? undefined : mismatch('string', value));
export const boolean: Schema = (value) => (typeof value === 'boolean' ? undefined : mismatch('boolean', value));
export const number: Schema = (value) => (Number.isFinite(value) ? undefined : mismatch('number', value));
export const integer: Schema = (value) => (Number.isSafeInteger(value) ? undefined : mismatch('a whole number', value));
export const count: Schema = (value) =>
  integer(value) ?? ((value as number) < 0 ? mismatch('0 or more', value) : undefined);
export const record: Schema = (value) => (isRecord(value) ? undefined : mismatch('object', value));

export function optional(schema: Schema): Schema {
  return (value) => (value === undefined ? undefined : schema(value));
}

export function oneOf(...allowed: readonly unknown[]): Schema {
  const expected = allowed.map((value) => JSON.stringify(value)).join(' or ');
  return (value) => (allowed.includes(value) ? undefined : mismatch(expected, value));
}

export function object(fields: Readonly<Record<string, Schema>>): Schema {
  const [names, all] = [Object.keys(fields), Object.values(fields)];
  return (value) => {
    if (!isRecord(value)) return mismatch('object', value);
    for (let at = 0; at < names.length; at++) {
      const issue = field(names[at] as string, (all[at] as Schema)(value[names[at] as string]));
      if (issue !== undefined) return issue;
    }
    return undefined;
  };
}

export const field = (name: string, issue: Issue | undefined): Issue | undefined => issue && within(name, issue);

function firstIssue(values: object, schema: Schema): Issue | undefined {
  for (const [name, value] of Object.entries(values)) {
    const issue = schema(value);
    if (issue !== undefined) return within(name, issue);
  }
  return undefined;
}

export function listOf(schema: Schema): Schema {
  return (value) => (Array.isArray(value) ? firstIssue(value, schema) : mismatch('array', value));
}

export function recordOf(schema: Schema): Schema {
  return (value) => (isRecord(value) ? firstIssue(value, schema) : mismatch('object', value));
}

/** An object whose field `tag` says which other fields it has. */
export function variants<Tag extends string>(
  tag: string,
  fieldsByTag: Readonly<Record<Tag, Readonly<Record<string, Schema>>>>,
): Schema {
  const tagged = object({ [tag]: oneOf(...Object.keys(fieldsByTag)) });
  return (value) => tagged(value) ?? object(fieldsByTag[(value as Fields)[tag] as Tag])(value);
}
