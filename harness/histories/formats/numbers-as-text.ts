/**
 * Handles numbers that were saved as strings (`"value": "3"`), as spreadsheets and some clients do. If all numbers are strings,
 * they are converted. If the same number appears in both forms, the file is ambiguous and is rejected.
 *
 * Keys are not converted, because many clients write them as strings.
 */
import type { Json } from '../../core/model/types.ts';
import { repeatable } from '../text.ts';
import type { OpMap } from './op-maps.ts';
import { malformed } from './pairing.ts';
import { wholeNumber } from './spelling.ts';

/** Whether the value may contain a number as a string. This runs on every operation, so it avoids allocating and skips long lists. */
export function hasText(value: Json): boolean {
  if (typeof value === 'string') return numberIn(value) !== undefined;
  if (typeof value !== 'object' || value === null) return false;
  if (!Array.isArray(value)) return Object.values(value).some(hasText);
  const { length } = value;
  if (typeof value[0] === 'number' && typeof value[length - 1] === 'number') return false; // a long list that was read
  for (let at = isStep(value) ? 2 : 0; at < length; at++) if (hasText(value[at] as Json)) return true;
  return false;
}

/** @throws HarnessError (`bad-input`) with the line of a string that appears as a number elsewhere. Returns `maps` itself if nothing is converted. */
export function settleNumbers(maps: Iterable<OpMap>, file: string): Iterable<OpMap> {
  const texts = new Map<number, number>(); // the first line of each value
  const numbers = new Map<number, number>();
  let isAnyNumber = false;
  for (const { line, value } of maps) {
    visit(valueIn(value), true, (scalar, isSure) => {
      isAnyNumber ||= typeof scalar === 'number';
      const number = numberIn(scalar);
      if (!isSure) return;
      if (number !== undefined && !texts.has(number)) texts.set(number, line);
      if (typeof scalar === 'number' && !numbers.has(scalar)) numbers.set(scalar, line);
    });
  }
  for (const [number, line] of texts) {
    const other = numbers.get(number);
    if (other === undefined) continue;
    throw malformed(file, line, `${number} written as on line ${other}, where it is a number`, `"${number}"`);
  }
  if (isAnyNumber) return maps;
  return repeatable(function* () {
    for (const map of maps) {
      const value = valueIn(map.value);
      yield value === null ? map : { ...map, value: { ...(map.value as object), value: withNumbers(value) } };
    }
  });
}

const valueIn = (map: Json): Json =>
  typeof map === 'object' && map !== null && !Array.isArray(map)
    ? ((map as { readonly value?: Json }).value ?? null)
    : null;

const numberIn = (scalar: Json): number | undefined =>
  typeof scalar === 'string' && /^\P{L}+$/u.test(scalar) ? wholeNumber(scalar) : undefined;

/** @param see Called for each scalar. `isSure` is false if the scalar may be a key, such as the first element of a pair. */
function visit(value: Json, isSure: boolean, see: (scalar: Json, isSure: boolean) => void): void {
  if (value === null) return;
  if (typeof value !== 'object') see(value, isSure);
  else if (!Array.isArray(value)) for (const part of Object.values(value)) visit(part, false, see);
  else if (isStep(value)) visit(value[2] as Json, isSure, see);
  else if (typeof value[0] === 'number' && typeof value.at(-1) === 'number')
    see(value[0], false); // a long list that was read
  else for (const part of value as readonly Json[]) visit(part, isSure && Array.isArray(part), see);
}

function withNumbers(value: Json): Json {
  if (typeof value !== 'object' || value === null) return numberIn(value) ?? value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withNumbers(part)]));
  const [verb, key, part] = value as readonly Json[];
  return isStep(value) ? [verb as Json, key as Json, withNumbers(part as Json)] : value.map(withNumbers);
}

/** Whether this is a step such as `[:append 3 1]`, whose key must not be converted. */
const isStep = (value: readonly Json[]): boolean =>
  value.length === 3 && typeof value[0] === 'string' && value[0] >= 'A';
