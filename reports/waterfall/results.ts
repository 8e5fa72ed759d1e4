/** Shortens what an operation returned to the part that an anomaly is about. */
import { sum } from 'es-toolkit';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import type { Json, JsonObject, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { jsonText, resultText } from '../text.ts';

const maxLength = 64;
const maxMatches = 2;

/** The values to look for in a long result. */
export function subjectsOf({ values, keys, operations }: Anomaly, shown: readonly Operation[]): readonly Json[] {
  const cited = operations.flatMap((index) => shown.find((one) => one.index === index) ?? []);
  const inputs = cited.filter(({ action }) => action === cited[0]?.action).map(({ input }) => input);
  return values ?? keys ?? inputs.flatMap((input) => (isRecord(input) ? input.id : input) ?? []);
}

export function outcomeText(operation: Operation, subjects: readonly Json[]): string {
  const { completion, action } = operation;
  if (completion.type !== 'ok') return resultText(operation, maxLength).replaceAll('`', '');
  const { output } = completion;
  if (output === null && !action.startsWith('read')) return 'ok';
  const gist = JSON.stringify(output).length > maxLength ? gistOf(output, subjects) : undefined;
  return gist === undefined ? resultText(operation, maxLength) : `→ ${gist}`;
}

function gistOf(output: Json, subjects: readonly Json[]): string | undefined {
  if (Array.isArray(output)) return listText(output, subjects);
  if (!isRecord(output)) return undefined;
  const values = Object.values(output);
  const named = Object.entries(output).filter(([key]) => subjects.includes(key));
  if (named.length > 0) return `${counted(values.length, 'value')}, with ${jsonText(Object.fromEntries(named))}`;
  if (!values.every((value) => typeof value === 'number')) return undefined;
  return `${counted(values.length, 'value')} that add up to ${formatCount(sum(values))}`;
}

function listText(list: readonly Json[], subjects: readonly Json[]): string | undefined {
  const [first] = subjects;
  if (first === undefined) return undefined;
  const size = counted(list.length, 'value');
  const entriesWith = (wanted: readonly Json[]): string[] => {
    const ids = new Set(wanted.map(String));
    return list.filter((entry) => leavesOf(entry).some((leaf) => ids.has(leaf))).map((entry) => jsonText(entry));
  };
  const ofFirst = entriesWith([first]);
  if (ofFirst.length > 1 && new Set(ofFirst).size === 1) return `${size}, with ${ofFirst[0]} (${ofFirst.length} times)`;
  const matches = [...new Set(entriesWith(subjects))];
  if (matches.length === 0) return `${size}, without ${missingText(subjects)}`;
  if (subjects.length > maxMatches)
    return `${size}, with ${formatCount(matches.length)} of these ${formatCount(subjects.length)}`;
  return `${size}, with ${matches.slice(0, maxMatches).join(', then ')}${matches.length > maxMatches ? ', …' : ''}`;
}

/** Two values may be only the first and the last of many, so they are named and not counted. */
function missingText(subjects: readonly Json[]): string {
  const [first, ...others] = subjects.map((subject) => jsonText(subject));
  return [first, ...(others.length > 1 ? [counted(others.length, 'other')] : others)].join(' and ');
}

const leavesOf = (value: Json): string[] =>
  value !== null && typeof value === 'object' ? Object.values(value).flatMap(leavesOf) : [String(value)];

export const isRecord = (value: Json): value is JsonObject =>
  value !== null && typeof value === 'object' && !Array.isArray(value);
