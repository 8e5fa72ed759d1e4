/**
 * Numbers that were saved as text, `"value": "3"`, as spreadsheets and some clients do. Where all are, they become numbers.
 * Where one number is both, a read of `"3"` may or may not be a read of 3: whoever wrote the file has to say.
 *
 * Keys are left out. They are names, and clients in many languages write them as text.
 */
import type { Json } from '../../core/model/types.ts';
import type { OpMap } from './op-maps.ts';
import { malformed } from './pairing.ts';
import { wholeNumber } from './spelling.ts';

/** Whether a number may be written as text in it; all histories are asked this, so it makes nothing and looks at few. */
export function hasText(value: Json): boolean {
  if (typeof value === 'string') return numberIn(value) !== undefined;
  if (typeof value !== 'object' || value === null) return false;
  if (!Array.isArray(value)) return Object.values(value).some(hasText);
  const { length } = value;
  if (typeof value[0] === 'number' && typeof value[length - 1] === 'number') return false; // a long list that was read
  for (let at = isStep(value) ? 2 : 0; at < length; at++) if (hasText(value[at] as Json)) return true;
  return false;
}

/** @throws HarnessError (`bad-input`) that names the line of a value which is text here and a number elsewhere. */
export function settleNumbers(maps: readonly OpMap[], file: string): readonly OpMap[] {
  const texts = new Map<number, number>(); // the line, by what it says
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
  return maps.map(({ line, value: map }) => {
    const value = valueIn(map);
    return { line, value: value === null ? map : { ...(map as object), value: withNumbers(value) } };
  });
}

const valueIn = (map: Json): Json =>
  typeof map === 'object' && map !== null && !Array.isArray(map)
    ? ((map as { readonly value?: Json }).value ?? null)
    : null;

const numberIn = (scalar: Json): number | undefined =>
  typeof scalar === 'string' && /^\P{L}+$/u.test(scalar) ? wholeNumber(scalar) : undefined;

/** @param see is told whether the scalar is surely a value: of a pair, the first may be a key. */
function visit(value: Json, isSure: boolean, see: (scalar: Json, isSure: boolean) => void): void {
  if (value === null) return;
  if (typeof value !== 'object') see(value, isSure);
  else if (!Array.isArray(value)) for (const its of Object.values(value)) visit(its, false, see);
  else if (isStep(value)) visit(value[2] as Json, isSure, see);
  else if (typeof value[0] === 'number' && typeof value.at(-1) === 'number')
    see(value[0], false); // a long list that was read
  else for (const part of value as readonly Json[]) visit(part, isSure && Array.isArray(part), see);
}

function withNumbers(value: Json): Json {
  if (typeof value !== 'object' || value === null) return numberIn(value) ?? value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([name, its]) => [name, withNumbers(its)]));
  const [verb, key, its] = value as readonly Json[];
  return isStep(value) ? [verb as Json, key as Json, withNumbers(its as Json)] : value.map(withNumbers);
}

/** `[:append 3 1]`: its key is a name. */
const isStep = (value: readonly Json[]): boolean =>
  value.length === 3 && typeof value[0] === 'string' && value[0] >= 'A';
