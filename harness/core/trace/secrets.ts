/**
 * Learns the secrets that clients send and receive, so that they can be masked where nothing marks them as secret: a token that
 * an error message quotes, or a cookie in a log line.
 */
import { masked, maskSecrets, mentionsSecret } from '../calls/mask.ts';
import type { HeaderList } from './trace.ts';

export interface Secrets {
  /** Learns the values of secret headers. Any header in `configured` is secret unless it is a standard one such as `accept`. */
  learnHeaders(headers: HeaderList, configured?: Readonly<Record<string, string>>, key?: string): void;
  /** Learns the values of secret JSON fields, form fields and query parameters. `key`, the operation's, is never one. */
  learnText(text: string, key?: string): void;
  /** Masks the learned values. */
  maskKnown(text: string): string;
  /** Masks the learned values, and whatever else looks secret. */
  mask(text: string): string;
  maskHeaders(headers: HeaderList): HeaderList;
}

const harmlessHeader = /^(accept(-\w+)?|content-\w+|user-agent|host|origin|connection|cache-control|prefer)$/;
const secretHeader = /(^|-)(auth|signature|session|csrf|xsrf)(-|$)|(?<!idempotency|partition|routing)-key$/;
/** These names are too general for a JSON field, but in a URL they hold a credential. A short `key` or `code` names a record. */
const secretParameter =
  /([?&](?:(?:key|code)(?==[^&#\s"']{16})|auth|sig|[\w-]{0,20}signature|session|sid)=)([^&#\s"']+)/gi;
const jsonField = /"([\w.-]{1,60})"\s*:\s*"((?:[^"\\]|\\.)*)/g;
const formField = /(?:^|[?&])([\w.%-]{1,60})=([^&#\s]+)/g;

/** Shorter values occur by chance. They are masked only in the header or field that holds them. */
const minLength = 4;
/** Shorter values are masked only as whole words. */
const minSubstringLength = 8;
/** Limits the memory if every request has a secret of its own. Later ones are still masked by their names. */
const maxSecrets = 100_000;

export function createSecrets(): Secrets {
  const values = createValueSet();
  const configuredNames = new Set<string>();
  const isSecret = (name: string): boolean =>
    configuredNames.has(name) || secretHeader.test(name) || mentionsSecret(name);
  const learn = (value: string, key: string | undefined): void => {
    if (value === key || values.has(value) || /^(true|false|null|none|bearer)$/i.test(value)) return;
    const json = JSON.stringify(value).slice(1, -1);
    const forms = [value, json, converted(encodeURIComponent, value), converted(decodeURIComponent, value)];
    for (const form of forms) values.add(form);
  };
  const mask = (text: string): string => maskSecrets(values.mask(text)).replace(secretParameter, `$1${masked}`);
  return {
    learnHeaders(headers, configured = {}, key = undefined) {
      for (const name of Object.keys(configured)) {
        if (!harmlessHeader.test(name.toLowerCase())) configuredNames.add(name.toLowerCase());
      }
      for (const [name, value] of headers) {
        if (isSecret(name)) for (const part of partsOf(name, value)) learn(part, key);
      }
    },
    learnText(text, key) {
      for (const [, , value = ''] of text.matchAll(secretParameter)) {
        if (value.length >= minSubstringLength) learn(value, key);
      }
      if (!mentionsSecret(text)) return;
      for (const [, name = '', value = ''] of text.matchAll(jsonField)) {
        if (!mentionsSecret(name)) continue;
        const unescaped = converted((inner) => JSON.parse(`"${inner}"`) as string, value);
        learn(unescaped, key);
      }
      for (const [, name = '', value = ''] of text.matchAll(formField)) if (mentionsSecret(name)) learn(value, key);
    },
    maskKnown: values.mask,
    mask,
    maskHeaders: (headers) => headers.map(([name, value]) => [name, isSecret(name) ? masked : mask(value)]),
  };
}

/** A server may repeat only a part of a header: the token without `Bearer`, or one cookie's value. */
function partsOf(name: string, value: string): string[] {
  if (name.endsWith('cookie')) {
    const pairs = value.split(';').slice(0, name === 'cookie' ? undefined : 1);
    return pairs.map((pair) => pair.slice(pair.indexOf('=') + 1).trim());
  }
  const [, scheme, credentials] = /^([A-Za-z]+) +(\S+)$/.exec(value) ?? [];
  if (credentials === undefined || !name.endsWith('authorization')) return [value];
  const password = scheme?.toLowerCase() === 'basic' ? converted(atob, credentials).replace(/^[^:]*:/, '') : '';
  return [credentials, password];
}

/** Returns the text unchanged if it is malformed. */
function converted(convert: (text: string) => string, text: string): string {
  try {
    return convert(text);
  } catch {
    return text;
  }
}

/** Finds any of many values in one pass. A regular expression would have to be compiled again for each new value. */
function createValueSet() {
  const all = new Set<string>();
  /** The lengths of the values, by a hash of their first characters. */
  const lengths = new Map<number, Set<number>>();
  const hashAt = (text: string, at: number): number => {
    let hash = 0;
    for (let offset = 0; offset < minLength; offset++) hash = (hash << 7) ^ (text.charCodeAt(at + offset) & 0x7f);
    return hash;
  };
  const matchAt = (text: string, at: number): number => {
    const candidates = lengths.get(hashAt(text, at));
    if (candidates === undefined) return 0;
    let longest = 0;
    for (const length of candidates) {
      if (length <= longest || !all.has(text.slice(at, at + length))) continue;
      const neighbours = text.charAt(at - 1) + text.charAt(at + length);
      if (length >= minSubstringLength || !/[A-Za-z0-9]/.test(neighbours)) longest = length;
    }
    return longest;
  };
  return {
    has: (value: string) => all.has(value),
    add(value: string): void {
      if (value.length < minLength || all.size >= maxSecrets) return;
      all.add(value);
      const hash = hashAt(value, 0);
      lengths.set(hash, (lengths.get(hash) ?? new Set<number>()).add(value.length));
    },
    mask(text: string): string {
      if (all.size === 0) return text;
      let [result, copied] = ['', 0];
      for (let at = 0; at + minLength <= text.length; at++) {
        const length = matchAt(text, at);
        if (length === 0) continue;
        result += text.slice(copied, at) + masked;
        copied = at + length;
        at = copied - 1;
      }
      return result + text.slice(copied);
    },
  };
}
