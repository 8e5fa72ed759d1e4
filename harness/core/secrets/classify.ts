/** The definition of a secret: the names that hold one, and the formats that give one away. Every search takes linear time. */

export const masked = '***';

/** Where a name stands. `key` holds a secret in the environment, but in a JSON field it names a record. */
export type NameContext = 'field' | 'header' | 'parameter' | 'variable';

const secretAnywhere =
  /passw|passphrase|(require|db|pg)pass|masterauth|secret|token|credential|authorization|cookie|(api|access|app|master|private|signing)[_-]?key|session[_-]?(id|key)|card[_-]?number|(?<![a-z])(pwd|jwt|otp|cvv|cvc)(?![a-z])/i;
const secretOnlyAs: Readonly<Record<NameContext, RegExp>> = {
  field: /(?<![a-z])(pw|(db|smtp|auth)_pass)$/i,
  header: /(^|-)(auth|signature|session|csrf|xsrf)(-|$)|(?<!idempotency|partition|routing)-key$/i,
  parameter: /^(auth|sig|session|sid|pass|pw)$|signature$/i,
  variable:
    /private|webhook|passcode|creds|encryption[_-]?key|(?<!old)pwd$|pw$|licen[cs]e|(?<![a-z])(pass|pw|pin|keys?|auth|bearer|salt|pepper|sig|dsn)(?![a-z])/i,
};
/** `TOKEN_TTL` is a setting about a secret, not a secret. */
const setting = /[_.-](ttl|timeout|ms|seconds|count|size|mode|method|enabled|disabled)$/i;

/** Whether a name such as `DB_PASSWORD`, `--api-key` or `accessToken` holds a secret. */
export function isSecretName(name: string, context: NameContext = 'variable'): boolean {
  const words = name.replace(/([a-z])([A-Z])/g, '$1_$2');
  const isSecret = mentionsSecret(name) || mentionsSecret(words) || secretOnlyAs[context].test(words);
  return isSecret && !setting.test(words);
}

/** Whether a text, such as an SQL statement, has a name that holds a secret in every context. */
export const mentionsSecret = (text: string): boolean => secretAnywhere.test(text);

/** A switch or a small number is not a secret, whatever its name. */
export const isSwitch = (value: string): boolean =>
  /^(|true|false|yes|no|on|off|none|null|undefined|\d{1,2})$/i.test(value);

/** A word, a number or a few characters, which also occur by chance. */
export const isOrdinary = (value: string): boolean => /^(.{0,5}|[A-Za-z][a-z]{1,9}|[A-Z]{1,10}|[\d.]+)$/.test(value);

/** A lower limit would hide words such as `e2e` and `http2`. */
const minPasswordLength = 6;
const interpreter = /^python\d$/;

/** Whether a text has a word of letters and digits, such as `hunter2`. */
export const mayHavePassword = (text: string): boolean =>
  text
    .split(/[^a-z\d]/i)
    .some(
      (word) => word.length >= minPasswordLength && /\d/.test(word) && /[a-z]/i.test(word) && !interpreter.test(word),
    );

/** Returns the text to put in the place of a secret. */
export type Replacer = (secret: string) => string;

/** @example maskSecrets('{"user":"ann","password":"hunter2"}') // {"user":"ann","password":"***"} */
export const maskSecrets = (text: string): string => replaceSecrets(text, 'field', () => masked);

/** The values that `maskSecrets` replaces. */
export function secretsInText(text: string, context: NameContext = 'field'): string[] {
  const found: string[] = [];
  replaceSecrets(text, context, (secret) => {
    found.push(secret);
    return secret;
  });
  return found;
}

/** The secrets in a variable: all of its value, or parts such as the password of a URL. */
export function secretsInVariable(name: string, value: string): string[] {
  const generated = (value.match(/[\w+]+/g) ?? []).filter(isGenerated);
  const isToken = generated.length > 0 && /^[\w+/=.-]+$/.test(value);
  const whole = isSecretName(name) || isToken || wholeCredentials.test(value) ? [value] : [];
  return [...whole, ...(dsnPassword.exec(value)?.slice(1) ?? []), ...secretsInText(value, 'variable'), ...generated];
}

/** A PEM block, or a URL with a token as its user. */
const wholeCredentials = /-----BEGIN|:\/\/[^\s:/@]+@/;
/** `user:password@host`, with or without a scheme. Unlike in a log line, the password may have any character. */
const dsnPassword = /^(?:[\w+:]{1,40}:\/\/)?[^\s:@/]*:(?!\/\/)(\S+)@(?!sha256:)/;

const isGenerated = (word: string): boolean => word.length >= 20 && /\d/.test(word) && /[a-z]/i.test(word);

const knownFormat =
  /\beyJ[\w-]{10}[\w.-]*|\b(?:gh[pousr]_|github_pat_|glpat-|xox[a-z]-|[sr]k[_-](?:live|test)|sk-[\w-]{12}|AKIA)[\w-]{8}[\w-]*|\$(?:2[aby]|argon2\w{1,2})\$[\w$=,./+]+|-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[^-]*|\b[Bb]earer [\w.~+/=-]{8}[\w.~+/=-]*/g;
/** Telegram, Slack and Discord take their token in the path. */
const tokenInPath =
  /(\/bot\d{6,12}(?::|%3A)|\/services\/T\w{8,12}\/B\w{8,12}\/|\/webhooks\/\d{17,20}\/)([\w-]{20}[\w-]*)/g;
/** The start tag of an XML element, its name, and its text. */
const element =
  /(<(?:\w{1,20}:)?([\w-]{1,80})(?:\s[^<>]{0,300})?>)(?:<!\[CDATA\[(.{1,300}?)\]\]>|([^<]{1,9999}))(?=<\/)/g;
const urlPassword = /(:\/\/[^/\s:@]*:)([^/\s@]+)@/g;

export const replaceUrlPasswords = (text: string, replace: Replacer): string =>
  text.replace(urlPassword, (_, start: string, password: string) => `${start}${replace(password)}@`);

/** `"name": `, also inside another JSON string, `name=`, `user[name]=` and `--name `. */
const label = /(?<![\w-])(?:([\w-]{1,80})((?:\]|%5D|\\?["'])?\s{0,4}[:=]\s{0,4})|(--[\w-]{1,80}) (?!-))/g;
/** What follows a label: a string without its closing quote, a list, an object or a word. */
const labelled =
  /(\\")(?:(?!\\").){0,9999}|(")(?:[^"\\]|\\.){0,9999}|(')[^']*|[[{][^\]}]*[\]}]?|(?:(?:basic|bearer|digest|token) )?[^\s&,;"'`}]+/iy;

function replaceSecrets(raw: string, outer: NameContext, replace: Replacer): string {
  const text = replaceUrlPasswords(raw.replace(knownFormat, replace), replace)
    .replace(tokenInPath, (_, start: string, token: string) => start + replace(token))
    .replace(element, (whole, tag: string, name: string, quoted: string | undefined, plain: string) =>
      isSecretName(name, 'field') && !isSwitch((quoted ?? plain).trim()) ? tag + replace(quoted ?? plain) : whole,
    );
  let [result, copied, examined] = ['', 0, 0];
  for (const { 0: whole, 1: field, 2: separator = ' ', 3: flag = '', index } of text.matchAll(label)) {
    const [name, before, end] = [field ?? flag, text.charAt(index - 1), index + whole.length];
    // After a slash, it is a host with its port, or the callee in a crash point's ID.
    if (index < examined || (before === '/' && separator === ':')) continue;
    const context = outer === 'field' ? contextOf(name, before) : outer;
    // A short `key` or `code` names a record.
    const isLongKey = context === 'parameter' && /^(key|code)=[^&#\s"']{16}/i.test(text.slice(index, end + 16));
    if (!isLongKey && !isSecretName(name, context)) continue;
    labelled.lastIndex = end;
    const [quoted = '', ...quotes] = labelled.exec(text) ?? [];
    const value = quoted.slice(quotes.join('').length);
    examined = end + quoted.length;
    if (value === '' || /^\*{3}[).…]*$/.test(value) || (value === quoted && isHarmless(name, separator, value)))
      continue;
    result += text.slice(copied, examined - value.length) + replace(value);
    copied = examined;
  }
  return result + text.slice(copied);
}

function contextOf(name: string, before: string): NameContext {
  if (before === '?' || before === '&') return 'parameter';
  if (/^x-/i.test(name)) return 'header';
  return /^[A-Z\d]+_[A-Z\d_]+$|^--.*(pass|-key|auth)$/.test(name) ? 'variable' : 'field';
}

/** `using password: YES`, the sentence `invalid token: expired`, and the fencing token in `token=734`. */
function isHarmless(name: string, separator: string, value: string): boolean {
  const word = value.replace(/[.:)]{1,3}$/, '');
  if (isSwitch(word) || (/token/i.test(name) && /^\d{1,5}$/.test(word))) return true;
  return separator === ': ' && isOrdinary(word) && /token|credential|authorization|cookie|jwt/i.test(name);
}
