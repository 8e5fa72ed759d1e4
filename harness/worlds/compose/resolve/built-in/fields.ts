/** The building blocks of the schema: how a value is read, merged with an override, and printed. */
import { isMapping, type Mapping, mapValues } from '../request.ts';
import { type Context, refuse, within } from './problems.ts';

export interface Field {
  /** Validates a YAML value and converts it to the long syntax. */
  read(value: unknown, at: Context): unknown;
  /** Default: the override wins. */
  merge?(base: unknown, override: unknown): unknown;
  /** Converts the merged value to Compose's output. Undefined leaves the key out. Default: no change. */
  print?(value: unknown): unknown;
}

export const merge = (field: Field, base: unknown, override: unknown): unknown =>
  base === undefined || field.merge === undefined ? override : field.merge(base, override);

export const print = (field: Field, value: unknown): unknown => (field.print ? field.print(value) : value);

/** Reads a value with a known key. A value that was already refused is undefined, and is not reported again. */
const readChild = (field: Field, value: unknown, key: string | number, at: Context): unknown =>
  value === undefined ? undefined : within(at, key, (inner) => field.read(value, inner));

export function expected(kind: string, value: unknown): never {
  if (value instanceof Date) return refuse('is a date or time, which must be quoted');
  const shown = Array.isArray(value) ? 'a list' : isMapping(value) ? 'a mapping' : `\`${value}\``;
  return refuse(`must be ${kind}, not ${value === null || value === '' ? 'empty' : shown}`);
}

export const asString = (value: unknown): string => (typeof value === 'string' ? value : expected('a string', value));

export const asMapping = (value: unknown): Mapping => (isMapping(value) ? value : expected('a mapping', value));

/** Converts a short syntax before `field` reads it. */
export const from = (convert: (value: unknown, at: Context) => unknown, field: Field): Field => ({
  ...field,
  read: (value, at) => field.read(convert(value, at), at),
});

/** Compose omits false, zero and empty values, except for the few fields in which they differ from the default. */
export const omitEmpty = (field: Field): Field => ({
  ...field,
  print(value) {
    const printed = print(field, value);
    return !value || (typeof printed === 'object' && Object.keys(printed ?? {}).length === 0) ? undefined : printed;
  },
});

/** A mapping in which `fieldOf` gives the field for each key. */
export function mapping(fieldOf: (key: string) => Field): Field {
  const defined = (values: Mapping) => Object.fromEntries(Object.entries(values).filter(([, v]) => v !== undefined));
  return {
    read: (value, at) => defined(mapValues(asMapping(value), (item, key) => readChild(fieldOf(key), item, key, at))),
    merge(base: Mapping, override: Mapping) {
      const inherited = new Map(Object.entries(base));
      return { ...base, ...mapValues(override, (item, key) => merge(fieldOf(key), inherited.get(key), item)) };
    },
    print: (value: Mapping) => defined(mapValues(value, (item, key) => print(fieldOf(key), item))),
  };
}

export const mapOf = (item: Field): Field => omitEmpty(mapping(() => item));

const extension: Field = { read: () => undefined };
const unsupported: Field = { read: () => refuse('is not supported') };

interface StructOptions {
  /** Applied after merging. */
  readonly defaults?: Mapping;
  readonly required?: readonly string[];
  /** The field for all other keys. Default: they are refused. */
  readonly rest?: Field;
}

export function struct(fields: Record<string, Field>, { defaults, required = [], rest }: StructOptions = {}): Field {
  const known = new Map(Object.entries(fields));
  const all = mapping((key) => known.get(key) ?? (key.startsWith('x-') ? extension : (rest ?? unsupported)));
  const complete = (value: unknown) => {
    const missing = required.find((key) => !(key in asMapping(value)));
    return missing === undefined ? value : refuse(`needs \`${missing}\``);
  };
  return { ...from(complete, all), print: (value: Mapping) => print(all, { ...defaults, ...value }) };
}

/** An override appends to a list. With `keyOf`, an item replaces an earlier item that has the same key. */
export function listOf(item: Field, keyOf?: (item: Mapping) => unknown): Field {
  const unique = (items: Mapping[]) => (keyOf ? [...new Map(items.map((one) => [keyOf(one), one])).values()] : items);
  return omitEmpty({
    read(value, at) {
      if (!Array.isArray(value)) expected('a list', value);
      // One item may expand to several, as a port range does.
      return unique(value.flatMap((entry, index) => (readChild(item, entry, index, at) ?? []) as Mapping[]));
    },
    merge: (base: Mapping[], override: Mapping[]) => unique([...base, ...override]),
    print: (items: unknown[]) => items.map((entry) => print(item, entry)),
  });
}

export const orNull = (field: Field): Field => ({
  read: (value, at) => (value === null ? null : field.read(value, at)),
  merge: (base, override) => (base === null || override === null ? (override ?? base) : merge(field, base, override)),
  print: (value) => (value === null ? null : print(field, value)),
});

export const jsonInteger = (value: bigint): number | string =>
  Number.isSafeInteger(Number(value)) ? Number(value) : String(value);

/** A value that is not normalized. */
export const unchanged: Field = {
  read: (value) =>
    JSON.parse(JSON.stringify(value, (_, item) => (typeof item === 'bigint' ? jsonInteger(item) : item))),
  merge(base, override) {
    if (Array.isArray(base) && Array.isArray(override)) return [...base, ...override];
    return isMapping(base) && isMapping(override)
      ? merge(
          mapping(() => unchanged),
          base,
          override,
        )
      : (override ?? base);
  },
};
