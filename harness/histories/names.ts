/** Keeps the strings and numbers of a large history small and quick to compare. */

const [slots, maxNameLength] = [1024, 32];

/** Remembers recent names, because a history repeats a few of them millions of times. */
export class Names {
  private readonly names = new Array<string>(slots).fill('');
  private readonly units = new Uint16Array(slots * maxNameLength);
  private readonly isInterned = new Uint8Array(slots);

  /** Equals `text.slice(from, to)`. `codes` are the code units of the text. */
  at(text: string, codes: Uint16Array, from: number, to: number): string {
    const length = to - from;
    if (length === 0 || length > maxNameLength) return detached(text.slice(from, to));
    const { names, units } = this;
    const slot = ((codes[from] as number) * 61 + (codes[to - 1] as number) * 7 + length * 211) & (slots - 1);
    const offset = slot * maxNameLength - from;
    let at = from;
    while (at < to && units[offset + at] === codes[at]) at++;
    const known = names[slot] as string;
    if (at === to && known.length === length) return this.isInterned[slot] === 1 ? known : this.intern(slot);
    for (; at < to; at++) units[offset + at] = codes[at] as number;
    this.isInterned[slot] = 0;
    names[slot] = detached(text.slice(from, to));
    return names[slot];
  }

  /** V8 compares the name of a property by its address, and other strings by their characters. */
  private intern(slot: number): string {
    this.isInterned[slot] = 1;
    this.names[slot] = Object.keys({ [this.names[slot] as string]: null })[0] as string;
    return this.names[slot];
  }
}

/** A long slice refers to the chunk that it came from, and would keep it in memory. This copies it. */
const detached = (slice: string): string => (slice.length < 13 ? slice : ` ${slice}`.slice(1));

/** After one large number, V8 would compute all of them as floats and allocate each on the heap. */
export const smallIfPossible = (number: number): number => ((number | 0) === number ? number | 0 : number);
