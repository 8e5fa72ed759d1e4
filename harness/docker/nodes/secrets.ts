/**
 * Passwords and keys stay out of what is kept of a node's output: the values of its environment, and of ours, whose names or
 * forms say that they are secret.
 *
 * Short values are replaced only where they stand alone. A password `abc` is no reason to cut up words.
 */

type Variable = readonly [name: string, value: string | undefined];

const secretName =
  /passw(or)?d|passphrase|secret|token|credential|api_?key|private_?key|(^|_)(pass|key|auth|dsn|cookie|salt)(_|$)|_pwd(_|$)/i;
/** Keys of well-known kinds, and texts that only a generator writes. */
const secretValue =
  /^(AKIA|gh[pousr]_|github_pat_|glpat-|sk-|xox[a-z]-|eyJ)|-----BEGIN [A-Z ]*PRIVATE KEY-----|^(?=.*\d)(?=.*[a-z])(?=.*[A-Z])[\w+/=-]{24,}$|^[0-9a-f]{32,}$/;
/** `scheme://user:password@host`. */
const credentials = /:\/\/[^/\s:@]*:([^/\s@]+)@/g;
/** Settings that say whether, and not which. */
const plain = /^(true|false|yes|no|on|off|none|null|\d{1,2})$/i;

const standsAlone = 8;
const hidden = '***';

export function createRedactor(environment: Iterable<Variable>): (text: string) => string {
  const secrets = new Set<string>();
  for (const [name, value = ''] of environment) {
    for (const [, password = ''] of value.matchAll(credentials)) secrets.add(password).add(decoded(password));
    if (plain.test(value) || !(secretName.test(name) || secretValue.test(value))) continue;
    // A key in several lines is printed line by line.
    for (const line of value.split('\n')) secrets.add(line.trim());
  }
  const forms = new Set(
    [...secrets].flatMap((text) => [text, encodeURIComponent(text), JSON.stringify(text).slice(1, -1)]),
  );
  const patterns = [...forms]
    .filter((text) => text.length > 2)
    // The longest first: it may contain another.
    .sort((a, b) => b.length - a.length)
    .map((text) => {
      const literal = text.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&');
      return text.length < standsAlone ? `(?<![A-Za-z0-9])${literal}(?![A-Za-z0-9])` : literal;
    });
  if (patterns.length === 0) return (text) => text.replace(credentials, withoutPassword);
  const all = new RegExp(patterns.join('|'), 'g');
  return (text) => text.replace(all, hidden).replace(credentials, withoutPassword);
}

const withoutPassword = (whole: string, password: string): string => whole.replace(`:${password}@`, `:${hidden}@`);

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
