/**
 * Masks histories and verdicts field by field, so that names, IDs and structure stay as they are.
 *
 * Checkers compare data, so each secret in it gets a placeholder of its own: `***API_TOKEN***` for that of a variable, which a
 * replay restores, and `***1***` for any other.
 */
import { drawnInputOf } from '../model/flow-step.ts';
import { hookFault } from '../model/steps.ts';
import type { Completion, Invocation, JsonObject, Script } from '../model/types.ts';
import { isOrdinary, isSecretName, masked, type Replacer, replaceUrlPasswords } from './classify.ts';
import type { Secrets } from './secrets.ts';

/** An operation, or its line of the history. */
export type OperationPart = Partial<Invocation & { readonly completion: Completion }>;

export interface RecordMask {
  /** Call it with operations before they are masked. */
  learn(operations: readonly OperationPart[]): void;
  /** Masks a history, one of its lines, or a run's result. Returns the same object if it has no secret. */
  apply<T>(record: T): T;
}

const textFields = new Set([
  ...'error request reply how skipped summary because why remark doubts vacuous notFound statements'.split(' '),
  ...['reproduction', 'excerpt', 'stacks'],
]);
const dataFields = new Set('input output key keys values state numbers'.split(' '));
/** Data with fields of text among it. */
const noteFields = new Set(['data', 'details']);
/** A replay needs the settings, and messages have no content. */
const exactFields = new Set(['header', 'variant', 'options', 'messages']);
/** Only the start of a long output is searched for new secrets. */
const maxLearnedText = 6000;

/** Other events and faults have only names in these fields. */
const quotesError = (record: JsonObject, field: string): boolean =>
  (field === 'name' && record.kind === 'crashed') || (field === 'what' && record.nemesis === hookFault);

export function createRecordMask(secrets: Secrets): RecordMask {
  const numbers = new Map<string, number>();
  /** The test made these up, and a replay could not restore them. */
  const inInputs = new Set<string>();
  const placeholderOf: Replacer = (secret) => {
    const name = secrets.names.get(secret);
    if (name !== undefined) return placeholder(name);
    if (secret.includes(masked)) return secret;
    if (inInputs.has(secret)) return withoutVariables(secret, secrets);
    if (!numbers.has(secret)) numbers.set(secret, numbers.size + 1);
    return placeholder(String(numbers.get(secret)));
  };
  /** An ordinary word stays, because a checker may know it: `status === 'paid'`. */
  const replace = (text: string, replacer: Replacer): string =>
    replaceUrlPasswords(
      secrets.replaceLearned(text, (secret) => (isOrdinary(secret) ? secret : replacer(secret))),
      replacer,
    );
  // Equal strings stay equal, even if a secret is learned between them.
  const maskData = memoizedText((text) => replace(text, placeholderOf));
  const isSecretField = memoizedText((name) => isSecretName(name, 'field'));
  const learnText = memoizedText((text) => secrets.learnText(text.slice(0, maxLearnedText)));
  const learnOutput = (text: string, field: string): string => {
    if (isOrdinary(text)) return text;
    if (isSecretField(field)) secrets.learn(text);
    else learnText(text);
    return text;
  };
  const noteInput: Replacer = (secret) => {
    inInputs.add(secret);
    return secret;
  };
  const maskNote = (text: string, field: string): string => (textFields.has(field) ? secrets.mask : maskData)(text);
  const apply = (record: unknown): unknown =>
    mapChildren(record, (value, field = '') => {
      if (quotesError(record as JsonObject, field) || textFields.has(field)) return mapStrings(value, secrets.mask);
      if (dataFields.has(field)) return mapStrings(value, maskData);
      if (noteFields.has(field)) return mapStrings(value, maskNote);
      return exactFields.has(field) ? value : apply(value);
    });
  return {
    learn(operations) {
      for (const { action, completion } of operations) {
        if (action !== undefined) secrets.exempt(action);
        mapStrings(completion?.output, learnOutput);
      }
      for (const one of operations) mapStrings([one.key, drawnInputOf(one)], (text) => replace(text, noteInput));
    },
    apply: <T>(record: T) => apply(record) as T,
  };
}

/** Puts the secrets of variables back into a script that was made from a masked history. */
export function unmasked(script: Script, { names }: Secrets): Script {
  const values = new Map([...names].map(([value, name]) => [placeholder(name), value]));
  return mapStrings(script, (text) => text.replace(/\*{3}[^*]+\*{3}/g, (found) => values.get(found) ?? found));
}

/** Changes every string in JSON data, including the keys of objects. `field` is the name of the nearest field. */
export function mapStrings<T>(data: T, change: (text: string, field: string) => string): T {
  const changeKey = (key: string): string => change(key, '');
  const visit = (value: unknown, field: string): unknown => {
    if (typeof value !== 'object') return typeof value === 'string' ? change(value, field) : value;
    return mapChildren(value, (child, key = field) => visit(child, key), changeKey);
  };
  return visit(data, '') as T;
}

const placeholder = (name: string): string => `${masked}${name}${masked}`;

/** An input may build a secret from that of a variable. */
const withoutVariables = (secret: string, { names }: Secrets): string =>
  [...names].reduce(
    (text, [value, name]) => (isOrdinary(value) ? text : text.replaceAll(value, placeholder(name))),
    secret,
  );

/** Returns the same list or object if nothing in it has changed. */
function mapChildren(
  value: unknown,
  change: (child: unknown, key?: string) => unknown,
  changeKey = (key: string): string => key,
): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => change(item));
    return items.every((item, index) => item === value[index]) ? value : items;
  }
  const entries = Object.entries(value).map(([key, child]) => [changeKey(key), change(child, key)] as const);
  return entries.every(([key, child]) => child === Reflect.get(value, key)) ? value : Object.fromEntries(entries);
}

/** V8 hashes a longer string by its length alone, which would make a map quadratic. */
const maxHashedLength = 16_383;

export function memoizedText<T>(compute: (text: string) => T): (text: string) => T {
  const ofShort = new Map<string, T>();
  const ofLong = new Map<string, T>();
  const pieceNumbers = new Map<string, number>();

  function shortened(text: string): string {
    let key = '';
    for (let at = 0; at < text.length; at += maxHashedLength) {
      const piece = text.slice(at, at + maxHashedLength);
      if (!pieceNumbers.has(piece)) pieceNumbers.set(piece, pieceNumbers.size);
      key += `${pieceNumbers.get(piece)},`;
    }
    return key;
  }

  return (text) => {
    const isLong = text.length > maxHashedLength;
    const results = isLong ? ofLong : ofShort;
    const key = isLong ? shortened(text) : text;
    if (!results.has(key)) results.set(key, compute(text));
    return results.get(key) as T;
  };
}
