/** A user's values as the history stores them, so that a stored history gets the same verdict. */
import type { Completion, Json, JsonPath } from '../core/model/types.ts';

export interface Stored {
  readonly json: Json;
  /** The length of its JSON text. */
  readonly size: number;
  /** Where the value had a BigInt or an infinite number. They are stored as text. */
  readonly numbers: readonly JsonPath[];
  /** Where it first had NaN, which is stored as null. */
  readonly nan: JsonPath | undefined;
}

/** A date becomes text, a `Set` a list and a `Map` an object. */
export function store(value: unknown): Stored {
  const numbers: JsonPath[] = [];
  const paths = new Map<unknown, JsonPath>();
  let nan: JsonPath | undefined;
  const text = JSON.stringify(value, function (this: unknown, key: string, item: unknown): unknown {
    const path = (): JsonPath => paths.get(this)?.concat(key) ?? [];
    if (Number.isNaN(item)) nan ??= path();
    else if (typeof item === 'bigint' || (typeof item === 'number' && !Number.isFinite(item))) {
      numbers.push(path());
      return String(item);
    }
    const plain = item instanceof Set ? [...item] : item instanceof Map ? Object.fromEntries(item) : item;
    if (typeof plain === 'object') paths.set(plain, path());
    return plain;
  });
  return { json: text === undefined ? null : (JSON.parse(text) as Json), size: text?.length ?? 0, numbers, nan };
}

export const toJson = (value: unknown): Json => store(value).json;

/** The output as the user's function returned it. Its BigInts are typed as JSON, because only the user knows their place. */
export function restore({ output = null, notes }: Completion): Json {
  const numberOf = (text: unknown): unknown => (/^-?\d+$/.test(String(text)) ? BigInt(String(text)) : Number(text));
  return notes?.numbers === undefined ? output : replaceAt(output, notes.numbers, numberOf);
}

export const valueAt = (value: unknown, path: JsonPath): unknown =>
  path.reduce((parent, key) => (parent as Readonly<Record<string, unknown>> | null | undefined)?.[key], value);

/** A copy in which the values at these paths are replaced. */
export function replaceAt(value: Json, paths: readonly JsonPath[], replace: (old: unknown) => unknown): Json {
  const copy = { root: structuredClone(value) };
  for (const path of paths) {
    const parent = valueAt(copy, ['root', ...path].slice(0, -1)) as Record<string, unknown> | undefined;
    const key = path.at(-1) ?? 'root';
    if (parent !== undefined) parent[key] = replace(parent[key]);
  }
  return copy.root;
}

/** Every value inside that is neither a list nor an object. */
export function* leavesOf(value: unknown, path: JsonPath = []): Generator<readonly [path: JsonPath, leaf: unknown]> {
  if (typeof value !== 'object' || value === null) yield [path, value];
  else for (const [key, item] of Object.entries(value)) yield* leavesOf(item, [...path, key]);
}

/** Such as `` at `accounts.ann` ``, with a leading space. Empty for the value itself. */
export const placeOf = (path: JsonPath): string => (path.length === 0 ? '' : ` at \`${path.join('.')}\``);

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
