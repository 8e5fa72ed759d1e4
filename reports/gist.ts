/** Of an answer that is too long for its box in a picture, the part that proves the anomaly. */
import type { Json, Operation } from '../harness/core/model/types.ts';
import { jsonText, plural, visible, wordsOf } from './text.ts';

/** Lists up to this length are understood as they are. */
const short = 6;

/** How often a read has the value of the one write among these operations that it should show; undefined where there is no such one. */
export function occurrences(read: Operation, among: readonly Operation[]) {
  const { action, completion } = read;
  const [write, ...others] = among.filter((one) => shows(read, one));
  if (write === undefined || others.length > 0 || typeof write.input === 'object') return undefined;
  if (completion.type !== 'ok' || !Array.isArray(completion.output)) return undefined;
  // An effect is `[key, value]`.
  const values = completion.output.map(
    (one: Json): Json => (action === 'effects' && Array.isArray(one) ? one[1] : one),
  );
  if (values.some((value) => value !== null && typeof value === 'object')) return undefined;
  return { value: write.input, times: values.filter((value) => value === write.input).length, of: values.length };
}

const shows = ({ action, key }: Operation, write: Operation): boolean =>
  action === 'effects'
    ? write.action === 'publish'
    : action === 'read' && write.key === key && ['add', 'append'].includes(write.action);

/** `→ 57 values, without 132`, where `about` speaks of that value. */
export function membershipText(read: Operation, among: readonly Operation[], about: string): string | undefined {
  const found = occurrences(read, among);
  if (found === undefined || found.of <= short || !wordsOf(about).has(String(found.value))) return undefined;
  const { value, times, of } = found;
  const often = times > 1 ? ` (${times} times)` : '';
  return visible(`→ ${plural(of, 'value')}, ${times === 0 ? 'without' : 'with'} ${jsonText(value, 20)}${often}`);
}

/** `txn read k2 […,10,11]; append k2 12`: the steps on the keys that `about` speaks of. */
export function stepsText({ action, completion }: Operation, about: string): string | undefined {
  if (action !== 'txn' || completion.type !== 'ok' || !Array.isArray(completion.output)) return undefined;
  const words = wordsOf(about);
  const steps = completion.output.flatMap((step: Json) => {
    const [verb = null, key = null, value = null]: readonly Json[] = Array.isArray(step) ? step : [];
    if (key === null || !words.has(String(key))) return [];
    const end =
      Array.isArray(value) && value.length > 2 ? `[…,${jsonText(value.slice(-2), 20).slice(1)}` : jsonText(value, 20);
    return [`${verb === 'r' ? 'read' : jsonText(verb, 10)} ${jsonText(key, 20)} ${end}`];
  });
  if (steps.length === 0 || steps.length > short) return undefined;
  return visible(`txn ${steps.join('; ')}${steps.length < completion.output.length ? ' (and others)' : ''}`);
}
