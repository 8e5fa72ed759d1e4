/** The document's "Implementation Templates": from their YAML to the settings of the mechanisms. No line of one is passed over. */

import { parse } from 'yaml';
import type { Json, JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

/** By mechanism and key of its `config`: which settings a value comes to. */
export type Meanings = Readonly<Record<string, Readonly<Record<string, (value: Json) => VariantSettings>>>>;

/** @throws Error for what is no YAML, and for a line without a meaning */
export function settingsOfTemplate(text: string, meanings: Meanings): VariantSettings {
  const { components } = parse(text) as { components: readonly { mechanism: string; config: JsonObject }[] };
  const lines = components.flatMap(({ mechanism, config }) =>
    Object.entries(config).map(([key, value]) => {
      const meaning = meanings[mechanism]?.[key];
      if (meaning === undefined) throw new Error(`${mechanism} has no setting \`${key}\`.`);
      return meaning(value);
    }),
  );
  return Object.assign({}, ...lines);
}

export const oneOf =
  (choices: Readonly<Record<string, VariantSettings>>) =>
  (value: Json): VariantSettings => {
    const chosen = choices[String(value)];
    if (chosen === undefined) throw new Error(`\`${value}\` is none of ${Object.keys(choices).join(', ')}.`);
    return chosen;
  };

/** Times come to milliseconds, and percentages to shares. */
const units: Readonly<Record<string, number>> = { '': 1, ms: 1, s: 1000, '%': 0.01, '/s': 1 };

export const amountOf =
  (setting: string) =>
  (value: Json): VariantSettings => {
    const [, number, unit = '?'] = /^(\d+)(.*)$/.exec(String(value)) ?? [];
    const factor = units[unit];
    if (factor === undefined) throw new Error(`\`${value}\` is no amount, such as 3, 50ms, 30s, 50% or 1000/s.`);
    return { [setting]: Number(number) * factor };
  };
