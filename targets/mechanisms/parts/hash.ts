/** Hashes that spread what is alike: ids that follow each other, and names that differ in one letter. */
import { encodeJson } from './records.ts';

/** The finaliser of MurmurHash3; 32 bits. */
export function hashNumber(id: number): number {
  let bits = Math.imul(id ^ (id >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}

/** A checksum alone would not do: those of two texts differ by the same bits whatever follows them. */
export const hashText = (text: string): number => hashNumber(encodeJson(text).checksum);

/** Who of these has the key, and keeps it when others come or go (rendezvous hashing; Thaler and Ravishankar, 1998). */
export const ownerOf = <Node extends string>(nodes: readonly Node[], key: string): Node =>
  nodes.length === 1
    ? (nodes[0] as Node)
    : nodes
        .map((node) => ({ node, weight: hashText(`${node} ${key}`) }))
        .reduce((best, one) => (one.weight > best.weight ? one : best)).node;
