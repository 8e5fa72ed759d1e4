/** Masks passwords and tokens in recorded text, by their name or by their format. */

export const masked = '***';

// A bare `key` is left out: most keys are those of a cache or an idempotent request.
const names =
  'passw(?:or)?d|passphrase|requirepass|masterauth|secret|token|credential|authorization|cookie|(?:api|access|private|signing)[_-]?key|session[_-]?(?:id|key)|card[_-]?number|(?<![a-z])(?:pwd|jwt|otp|cvv|cvc)(?![a-z])';
const secretName = new RegExp(names, 'i');
/** `"password": "x"`, also inside another JSON string, `password=x` and `Authorization: Basic x`. */
const namedValue = new RegExp(
  String.raw`((?:${names})[\w-]{0,40}\\?["']?\s{0,4}[:=]\s{0,4})(?!\*{3}(?:[\s),]|$))(?:(\\")(?:(?!\\").)*|(")(?:[^"\\]|\\.)*|(')[^']*|[[{][^\]}]*[\]}]?|(?:(?:basic|bearer|digest|token) )?[^\s&,;"'}]+)`,
  'gi',
);
const knownFormat =
  /\beyJ[\w-]{10,}[\w.-]*|\b(?:gh[pousr]_|github_pat_|glpat-|xox[a-z]-|[sr]k[_-](?:live|test)|AKIA)[\w-]{8,}|\$(?:2[aby]|argon2\w{1,2})\$[\w$=,./+]+|-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[^-]*|\b[Bb]earer [\w.~+/=-]{8,}/g;
const urlPassword = /(:\/\/[^/\s:@]*:)[^/\s@]+@/g;

/** Whether the text has a name such as `password` or `api_key`. */
export const mentionsSecret = (text: string): boolean => secretName.test(text);

/** @example maskSecrets('{"user":"ann","password":"hunter2"}') // {"user":"ann","password":"***"} */
export function maskSecrets(text: string): string {
  const byFormat = text.replace(knownFormat, masked).replace(urlPassword, `$1${masked}@`);
  return mentionsSecret(byFormat) ? byFormat.replace(namedValue, `$1$2$3$4${masked}`) : byFormat;
}
