/** `--set` and `--system-config`: they change the settings of the target for one command. */

import type { Changes } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { SelectedPattern } from '../lookup.ts';
import { badValue, type Reader, suggestion } from './values.ts';

type Assignments = NonNullable<Changes['set']>;

const isScalar = (value: unknown): value is Assignments[string] =>
  ['string', 'number', 'boolean'].includes(typeof value);

function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Reads `name=value`, a JSON list of those, or a JSON object. A value is text unless it is a number, `true` or `false`. */
export const readAssignments: Reader<Assignments> = (text, source) => {
  const refuse = (shown: string): never => {
    throw badValue(shown, source, 'a setting and its value, such as version=6.2.0');
  };
  const given = jsonOrText(text);
  if (typeof given === 'object' && given !== null && !Array.isArray(given)) {
    return Object.values(given).every(isScalar) ? (given as Assignments) : refuse(text);
  }
  const entries = [given].flat().map((item) => {
    const [, name, written] = /^([^=]+)=(.*)$/s.exec(String(item)) ?? [];
    if (name === undefined || written === undefined) return refuse(String(item));
    const value = jsonOrText(written);
    return [name, isScalar(value) ? value : written] as const;
  });
  return Object.fromEntries(entries);
};

/** Reads `file` or `role=file`, a JSON list of those, or a JSON object of files by role. */
export const readSystemConfig: Reader<readonly string[]> = (text, source) => {
  const given = /^[[{]/.test(text) ? jsonOrText(text) : text;
  const isByRole = typeof given === 'object' && given !== null && !Array.isArray(given);
  const files = isByRole ? Object.values(given) : [given].flat();
  if (files.length === 0 || files.some((file) => typeof file !== 'string' || file === '')) {
    throw badValue(files.includes('') ? '' : text, source, 'a file, or a role and a file such as replica=b.conf');
  }
  return isByRole ? Object.entries(given).map(([role, file]) => `${role}=${file}`) : (files as string[]);
};

/** @throws HarnessError if the target has no such setting, or if the value has another type than the setting */
export function refuseUnknownSettings(
  { name: target, reference, passesSettingsOn }: Target,
  set: Changes['set'] = {},
): void {
  const names = Object.keys(reference);
  for (const [name, value] of Object.entries(set)) {
    if (!names.includes(name)) {
      // Another `version` than the user meant would go unnoticed.
      if (passesSettingsOn && suggestion(name, ['version'], '') === '') continue;
      throw new HarnessError({
        code: 'bad-usage',
        message: `\`${target}\` has no setting \`${name}\`.`,
        hint: suggestion(name, names, names.length === 0 ? 'Remove --set.' : `It has ${names.join(', ')}.`),
      });
    }
    if (typeof value !== typeof reference[name]) {
      throw badValue(String(value), `The setting \`${name}\``, `a value such as ${JSON.stringify(reference[name])}`);
    }
  }
}

/**
 * Leaves out the patterns whose buggy and fixed variants differ in a changed setting, because they are defined by its values.
 *
 * @throws HarnessError for an invalid setting, or if no pattern remains
 */
export function underSet(chosen: readonly SelectedPattern[], set: Changes['set']): readonly SelectedPattern[] {
  if (set === undefined) return chosen;
  for (const { target } of chosen) refuseUnknownSettings(target, set);
  const conflictOf = ({ pattern }: SelectedPattern): string | undefined =>
    pattern.flaws?.flatMap(({ switches }) => Object.keys(switches)).find((name) => Object.hasOwn(set, name));
  const kept = chosen.filter((selected) => conflictOf(selected) === undefined);
  const [first] = chosen;
  if (first === undefined || kept.length > 0) return kept;
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${first.pattern.id}\` compares two values of \`${conflictOf(first)}\`, so --set cannot change it.`,
    hint: `Name the whole target, \`${first.target.name}\`, to run its other patterns.`,
  });
}
