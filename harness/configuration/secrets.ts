/** Finds the passwords in a configuration, so that reports and logs can mask them. */
import type { ParsedSetting } from '../core/model/configuration.ts';
import { isSecretName, masked, replaceUrlPasswords, secretsInText } from '../core/secrets/classify.ts';
import { formsOf } from '../core/secrets/secrets.ts';
import { createValueSet } from '../core/secrets/value-set.ts';
import type { RoleSources } from './sources.ts';

/** `password=…` inside a value, as in a connection string or a JAAS entry. */
const embedded = /\bpassword\s*=\s*(?:"([^"]+)"|'([^']+)'|([^\s"';]+))/gi;
/** `set-header X-Api-Key "…"`, `hdr Authorization …` and `hdr(X-Api-Key) -m str …`. */
const headerWithContent =
  /(?:header|hdr)[ (]["']?([\w-]{1,80})["')]?\s+(?:-i |-m \w+ )*(["']?)((?<=["'])[^"']*|(?:\\ |\S)+)/gi;
/** A variable or a sample, such as `$http_cookie` or `Bearer %[var(txn.token)]`. */
const expression = /^(\w+ )?(\$[a-z_]+$|\$[A-Z_]+$|\$[{(]|%[[{])/;
const pathOrSwitch = /^(\/.*|true|false|yes|no|on|off|\d{1,2})$/i;

export const embeddedPasswords = (value: string): string[] =>
  [...value.matchAll(embedded)].map(([, double, single, bare]) => double ?? single ?? bare ?? '');

const defaultSecretsOf = ({ name, value }: ParsedSetting): string[] => [
  ...(isSecretName(name) && !pathOrSwitch.test(value) ? [value] : []),
  ...embeddedPasswords(value),
];

/** What any system's setting may hold: a variable or a flag in a command, or a header that a proxy sets or compares. */
function secretsWithin({ name, value }: ParsedSetting, previous: ParsedSetting | undefined): string[] {
  const headers = [...`${name} ${value}`.matchAll(headerWithContent)].flatMap(([, header = '', , content = '']) =>
    isSecretName(header, 'header') ? [content.replaceAll('\\ ', ' ')] : [],
  );
  // In YAML, the name and the value of a header are two settings.
  const isHeaderValue = /\b(key|name)$/.test(previous?.name ?? '') && /\b(value|exact)$/.test(name);
  if (isHeaderValue && isSecretName(previous?.value ?? '', 'header')) headers.push(value);
  const found = [...secretsInText(value), ...headers];
  return found.filter((secret) => !pathOrSwitch.test(secret) && !expression.test(secret));
}

/** It includes the passwords that `--set` replaced, because the list of changes shows the old lines. */
export function secretsIn({ syntax, sources, settings }: RoleSources): string[] {
  const originals = sources.flatMap(({ original, text }) => (original === text ? [] : syntax.parse(original)));
  return [...settings, ...originals].flatMap((setting, index, all) => [
    ...(syntax.secretsOf ?? defaultSecretsOf)(setting),
    ...secretsWithin(setting, all[index - 1]),
  ]);
}

/** Containers get these variables, because the values of such variables are masked in their logs. */
export const asVariables = (secrets: readonly string[]): Record<string, string> =>
  Object.fromEntries([...new Set(secrets)].map((secret, index) => [`PITCHPOLE_SECRET_${index}`, secret]));

/** Goes by the values alone, because many settings are only named like a secret: `password_encryption = md5`. */
export function createMask(secrets: readonly string[]): (text: string) => string {
  const values = createValueSet();
  for (const form of secrets.flatMap(formsOf)) values.add(form);
  const hide = (): string => masked;
  return (text) => replaceUrlPasswords(values.replace(text, hide), hide);
}
