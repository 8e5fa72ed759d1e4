/**
 * Few writes of short values lie on two pages of a file, and only those can be torn. So a name such as `v5012` has a long form, with
 * as many more characters as its number says. The store gets the long form, and the history has the name.
 */
import { counted } from '#harness/core/measure/format';
import { createRandom } from '#harness/core/util/random';

const maxPadding = 50_000;
const letters = [...'abcdefghijklmnopqrstuvwxyz'];
let noise: string | undefined;

/** Letters, digits and one dot. It compresses badly, and differs from that of other names throughout. */
export function padded(name: string): string {
  noise ??= drawNoise();
  const length = Number(/\d*$/.exec(name)?.[0]) % maxPadding;
  return `${name}.${noise.slice(length, 2 * length)}`;
}

/** The name, if the text is its long form. Otherwise a description, which equals no name. */
export function unpadded(text: string): string {
  const [name] = text.split('.', 1) as [string];
  if (text === padded(name)) return name;
  return `a damaged text of ${counted(text.length, 'character')} (${text.slice(0, 12)}…)`;
}

/** Its records do not fit into the buffers of a log. Common limits of a request begin at 1 MiB. */
export const largeKey = 'large';
const largePadding = 1_000_000;

/** Its records get no filler, because a flood is about their number. */
export const floodKey = (writer: number): string => `${floodPrefix}${writer}`;
const floodPrefix = 'flood';

/** Filler for a value. Each order of magnitude up to 100 KB is rarer than the one before, so most records stay small. */
export function paddingFor(value: number, key: string): string {
  noise ??= drawNoise();
  if (key === largeKey) return noise.repeat(largePadding / noise.length);
  if (key.startsWith(floodPrefix)) return '';
  return noise.slice(-Math.floor((2 * maxPadding) ** (createRandom(value).unit() ** 2)));
}

function drawNoise(): string {
  const random = createRandom(1);
  return Array.from({ length: 2 * maxPadding }, () => random.pick(letters)).join('');
}
