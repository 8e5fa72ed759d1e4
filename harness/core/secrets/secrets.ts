/**
 * The secret values of one run. They are learned from variables and from the clients' requests, so that they can be masked where
 * nothing marks them as secret: a token that an error message quotes, or a cookie in a log line.
 */
import type { HeaderList } from '../trace/trace.ts';
import { isOrdinary, isSecretName, isSwitch, masked, maskSecrets, type Replacer, secretsInText } from './classify.ts';
import { base64FormsOf, converted, escapesOf } from './escapes.ts';
import { createValueSet } from './value-set.ts';

export interface Secrets {
  /** @param variable the name of the variable or file that holds it, from which a replay can learn it again */
  learn(value: string, variable?: string): void;
  /** Learns the values of secret headers. Any header in `configured` is secret unless it is a standard one such as `accept`. */
  learnHeaders(headers: HeaderList, configured?: Readonly<Record<string, string>>): void;
  /** Learns the values of secret JSON fields, form fields and query parameters. */
  learnText(text: string): void;
  /** Reports show this name of a node, an action or a key. A secret that equals it is masked only next to its own name. */
  exempt(name: string): void;
  /** Masks the learned values, and whatever else looks secret. */
  mask(text: string): string;
  maskHeaders(headers: HeaderList): HeaderList;
  replaceLearned(text: string, replacer: Replacer): string;
  /** A unique name for each value that came from a variable. */
  readonly names: ReadonlyMap<string, string>;
}

const harmlessHeader = /^(accept(-\w+)?|content-\w+|user-agent|host|origin|connection|cache-control|prefer)$/;
/** Default passwords that are also words of messages. `docker pull ***:16` would hide nothing, and help nobody. */
const defaultPasswords =
  'admin app bearer Bearer default dev docker example guest local mysql pass password postgres redis root secret test user';
/** The base64 of a shorter value also occurs by chance. */
const minEncodedLength = 6;

export function createSecrets(): Secrets {
  const values = createValueSet();
  const encodedValues = createValueSet();
  const names = new Map<string, string>();
  const counts = new Map<string, number>();
  const exempted = new Set(defaultPasswords.split(' '));
  const configuredHeaders = new Set<string>();
  const isSecretHeader = (name: string): boolean => configuredHeaders.has(name) || isSecretName(name, 'header');
  const assignName = (form: string, variable: string | undefined): void => {
    if (variable === undefined || names.has(form)) return;
    const count = (counts.get(variable) ?? 0) + 1;
    counts.set(variable, count);
    names.set(form, count === 1 ? variable : `${variable}.${count}`);
  };
  const learn: Secrets['learn'] = (value, variable) => {
    // `MAX_TOKENS=500` must not mask every status code. A PIN has at least four digits.
    if (/^[\d.]{1,7}$/.test(value) && (value.length < 4 || !/pass|pw|pin|secret/i.test(variable ?? ''))) return;
    for (const form of formsOf(value)) {
      const isNew = values.add(form);
      assignName(form, variable);
      if (!isNew || form.length < minEncodedLength || exempted.has(form)) continue;
      for (const encoded of base64FormsOf(form)) {
        encodedValues.add(encoded);
        assignName(encoded, variable && `${variable}.base64`);
      }
    }
  };
  const replacePlain: Secrets['replaceLearned'] = (text, replacer) =>
    values.replace(text, (value) => (exempted.has(value) ? value : replacer(value)));
  // Base64 comes last, because a JWT with a masked part would no longer be recognized.
  const mask = (text: string): string =>
    encodedValues.replace(maskSecrets(replacePlain(text, () => masked)), () => masked);
  return {
    learn,
    learnHeaders(headers, configured = {}) {
      for (const name of Object.keys(configured)) {
        if (!harmlessHeader.test(name.toLowerCase())) configuredHeaders.add(name.toLowerCase());
      }
      for (const [name, value] of headers) {
        if (isSecretHeader(name)) for (const part of partsOf(name, value)) learn(part);
      }
    },
    learnText(text) {
      for (const value of secretsInText(text)) {
        if (!/^[[{]/.test(value)) learn(converted((inner) => JSON.parse(`"${inner}"`) as string, value));
      }
    },
    exempt: (name) => void exempted.add(name),
    mask,
    maskHeaders: (headers) => headers.map(([name, value]) => [name, isSecretHeader(name) ? masked : mask(value)]),
    replaceLearned: (text, replacer) => encodedValues.replace(replacePlain(text, replacer), replacer),
    names,
  };
}

/** The ways in which a program may print a secret: line by line, without `Bearer`, or escaped. */
export function formsOf(secret: string): string[] {
  const [, scheme = '', credentials] = /^(basic|bearer|token|apikey) +(\S+)$/i.exec(secret) ?? [];
  const password = /basic/i.test(scheme) ? converted(atob, credentials ?? '').replace(/^[^:]*:/, '') : '';
  // A secret URL, such as a webhook's, is requested by its path.
  const lastSegment = /^https?:\/\/[^/]+\/(?:.*\/)?([^/?]*)/.exec(secret)?.[1] ?? '';
  return [...(credentials ?? secret).split('\n'), password, isOrdinary(lastSegment) ? '' : lastSegment]
    .map((part) => part.trim())
    .filter((part) => !isSwitch(part) && !part.startsWith(masked))
    .flatMap(escapesOf);
}

/** A server may repeat only a part of a header: one cookie's value, or the credentials without their scheme. */
function partsOf(name: string, value: string): string[] {
  if (name.endsWith('authorization')) return [value, value.slice(value.indexOf(' ') + 1)];
  if (!name.endsWith('cookie')) return [value];
  const pairs = value.split(';').slice(0, name === 'cookie' ? undefined : 1);
  return pairs.map((pair) => pair.slice(pair.indexOf('=') + 1));
}
