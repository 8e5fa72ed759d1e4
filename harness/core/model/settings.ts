/** Reads a mechanism's settings: its reference values, overridden by a variant. */
import { HarnessError } from '../util/errors.ts';
import type { JsonObject } from './types.ts';

type Setting = number | boolean | string;
type Choices<Reference> = {
  readonly [K in keyof Reference as Reference[K] extends string ? K : never]: readonly string[];
};

/** Widens the types of an `as const` reference. A string setting becomes the union of its choices. */
export type SettingsOf<Reference, Texts = Readonly<Record<never, never>>> = {
  readonly [K in keyof Reference]: K extends keyof Texts
    ? Texts[K] extends readonly (infer Choice)[]
      ? Choice
      : never
    : Reference[K] extends boolean
      ? boolean
      : number;
};

/**
 * Returns `reference` with the values of `variant` applied. Ignores unknown names and values of the wrong type.
 *
 * @param choices The allowed values of each string setting.
 * @throws HarnessError if a string is not one of its choices.
 * @example const { leaseMs } = readSettings({ leaseMs: 100 }, variant);
 */
export function readSettings<
  const Reference extends Readonly<Record<string, Setting>>,
  const Texts extends Choices<Reference>,
>(
  reference: Reference,
  variant: JsonObject,
  ...[choices]: keyof Choices<Reference> extends never ? [] : [choices: Texts]
): SettingsOf<Reference, Texts> {
  const settings: Record<string, Setting> = { ...reference };
  for (const name in variant) {
    const given = variant[name];
    if (given === undefined || !Object.hasOwn(reference, name) || typeof given !== typeof reference[name]) continue;
    const allowed = (choices as Readonly<Record<string, readonly string[]>> | undefined)?.[name];
    if (typeof given === 'string' && allowed?.includes(given) !== true) refuse(name, given, allowed ?? []);
    settings[name] = given as Setting;
  }
  return settings as SettingsOf<Reference, Texts>;
}

function refuse(name: string, given: string, allowed: readonly string[]): never {
  throw new HarnessError({
    code: 'bad-usage',
    message: `The setting \`${name}\` cannot be ${JSON.stringify(given)}.`,
    hint: `Use one of: ${allowed.join(', ')}.`,
  });
}
