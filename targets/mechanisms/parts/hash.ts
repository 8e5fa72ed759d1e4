/** Hashes that scatter similar inputs, such as consecutive ids and names that differ in one letter. */
import { encodeJson } from './records.ts';

/** The 32-bit finaliser of MurmurHash3. */
export function hashNumber(id: number): number {
  let bits = Math.imul(id ^ (id >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}

/** A CRC alone is not enough: it is linear, so the CRCs of two strings differ in the same bits after any suffix. */
export const hashText = (text: string): number => hashNumber(encodeJson(text).checksum);

/**
 * Returns the owner of a key by rendezvous hashing (Thaler and Ravishankar, 1998). It is stable as other nodes join or
 * leave.
 */
export const ownerOf = <Node extends string>(nodes: readonly Node[], key: string): Node =>
  nodes.length === 1
    ? (nodes[0] as Node)
    : nodes
        .map((node) => ({ node, weight: hashText(`${node} ${key}`) }))
        .reduce((best, candidate) => (candidate.weight > best.weight ? candidate : best)).node;
