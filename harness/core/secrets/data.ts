/** Masks rows, answers and requests to stubs as they enter a comparison. Equal secrets get equal placeholders, and others do not. */
import type { Json, JsonObject } from '../model/types.ts';
import { isOrdinary, isSecretName, isSwitch, masked, mentionsSecret } from './classify.ts';
import { memoizedText } from './records.ts';
import type { Secrets } from './secrets.ts';

/** @param table where the value comes from. In a table such as `sessions`, any long random value is a secret. */
export type DataMask = (value: Json, table?: string) => Json;

/** What the names around a value say about it. */
type Scope = 'plain' | 'near-secret' | 'secret';

const storedSecret =
  /(^|[_.-])(pass|pin|salt|digest|nonce)$|(reset|recovery|backup|verification|auth|encryption|totp|mfa)_?(code|key|seed)s?$|(key|pin|pass|pw)_?hash$/i;
/** `otp` holds a secret number, but `tokens_used` and `password_attempts` count something. */
const secretNumber = /(password|secret|token|otp|pin|cvv|cvc|number|codes?)$/i;
const randomWord = /(?<![\w+])(?=[\w+]{20})[\w+]+/g;

const namesSecret = (name: string): boolean => isSecretName(name, 'field') || storedSecret.test(name);
const holdsSecrets = (table: string): boolean => mentionsSecret(table) || /sess(ion|:)/i.test(table);
const looksRandom = (text: string): boolean => /^\S{16}\S*$/.test(text) && /\d|[a-z][A-Z].*[a-z][A-Z]/.test(text);
/** As in base64. In a name such as `lastLoginAttempt`, each capital starts a word. */
const hasRandomCase = (text: string): boolean => /[a-z]/.test(text) && text.split(/[A-Z](?![a-z]{2})/).length > 3;
const keyOfToken = /(^|[:_.-])(o?auth|refresh|access|reset|verify|confirm|invite|login|magic|remember|csrf|sid)[:_.-]/i;

/** @param isPublic whether a text has a name that the test made up. Calls are recognized by it, so it is never learned. */
export function createDataMask(
  secrets: Pick<Secrets, 'learn' | 'mask'>,
  isPublic: (text: string) => boolean,
): DataMask {
  const numbers = new Map<string, number>();
  const isSecret = memoizedText(namesSecret);
  function placeholderOf(secret: string): string {
    if (!numbers.has(secret)) numbers.set(secret, numbers.size + 1);
    return `${masked}${numbers.get(secret)}${masked}`;
  }
  function hide(secret: string): string {
    // A statement or a log line may quote it without its name.
    if (!isOrdinary(secret) && !isPublic(secret)) secrets.learn(secret);
    return placeholderOf(secret);
  }
  // Equal texts stay equal, even if a secret is learned between them. A long hexadecimal word is never shown.
  const maskText = memoizedText((text) =>
    secrets.mask(text) === text
      ? text.replace(randomWord, (word) =>
          /\d/.test(word) && !/^([\da-f]{24}[\da-f]*|\d+)$/i.test(word) ? placeholderOf(word) : word,
        )
      : placeholderOf(text),
  );
  /** A Redis key such as `session:4f1c…` has the secret in its name. */
  const maskKey = memoizedText((key) =>
    key.replace(/[^:]+/g, (part, at: number) => {
      const prefix = key.slice(0, at);
      const mayBeToken = holdsSecrets(prefix) || keyOfToken.test(prefix) || (at > 0 && hasRandomCase(part));
      if (mayBeToken && looksRandom(part) && !isPublic(part)) return hide(part);
      return /^[a-z_]+\d?[a-z_]*$/i.test(part) ? secrets.mask(part) : maskText(part);
    }),
  );

  function visit(value: Json, name: string, scope: Scope): Json {
    if (Array.isArray(value)) return value.map((item) => visit(item, name, scope));
    if (typeof value === 'object' && value !== null) return visitFields(value as JsonObject, scope);
    const text = String(value);
    if (isSwitch(text) || /^([tf]|\d{4}-\d\d-\d\d[T ][\d:.+Z-]+)$/.test(text)) return value;
    if (/^-?[\d.]+$/.test(text))
      return scope === 'secret' && name.split(':').some((part) => secretNumber.test(part)) ? hide(text) : value;
    const isHidden = scope === 'near-secret' && looksRandom(text) && !isPublic(text) && !/[a-z](_id|Id)$/.test(name);
    return scope === 'secret' || isHidden ? hide(text) : maskText(text);
  }
  function visitFields(fields: JsonObject, outer: Scope): Json {
    const entries = Object.entries(fields);
    // A table of settings has rows such as `{ name: 'smtp_password', value: … }`.
    const isSecretSetting = (): boolean =>
      entries.some(([key, item]) => /(name|key)$/i.test(key) && typeof item === 'string' && isSecret(item));
    function scopeOf(key: string): Scope {
      if (outer === 'secret' || isSecret(key) || (/value$/i.test(key) && isSecretSetting())) return 'secret';
      return holdsSecrets(key) ? 'near-secret' : outer;
    }
    return Object.fromEntries(entries.map(([key, item]) => [maskKey(key), visit(item, key, scopeOf(key))]));
  }
  return (value, table = '') => visit(value, '', holdsSecrets(table) ? 'near-secret' : 'plain');
}
