/** The settings of a mechanism: the reference's values, and what a variant says otherwise. */
import { HarnessError } from '../util/errors.ts';
import type { JsonObject } from './types.ts';

type Setting = number | boolean | string;
type Choices<Reference> = {
  readonly [K in keyof Reference as Reference[K] extends string ? K : never]: readonly string[];
};

/** What a reference written `as const` has, widened to what it may hold; of a text, one of its choices. */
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
 * Names that the reference does not have, and values of another type than its own, are left alone.
 *
 * @param choices of each setting that is a text: what it may be
 * @throws HarnessError for a text that is none of them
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
  for (const [name, value] of Object.entries(reference)) {
    const given = variant[name];
    if (given === undefined || typeof given !== typeof value) continue;
    const allowed = (choices as Readonly<Record<string, readonly string[]>> | undefined)?.[name];
    if (typeof given === 'string' && allowed?.includes(given) !== true) refuse(name, given, allowed ?? []);
    settings[name] = given as Setting;
  }
  return settings as SettingsOf<Reference, Texts>;
}

function refuse(name: string, given: string, allowed: readonly string[]): never {
  throw new HarnessError({
    code: 'bad-usage',
    message: `The setting \`${name}\` is ${JSON.stringify(given)}.`,
    hint: `It is one of ${allowed.join(', ')}.`,
  });
}
