/**
 * What leaves a node. Sender and receiver share the object, so neither may change it, and a frozen one throws at whoever tries;
 * what the harness keeps of a node's own state is copied, since a node goes on changing it.
 *
 * To freeze every message is a fifth of a run's cost. So of each kind the first ones are frozen, and then one in so many. Code that
 * changes what it shares does so again and again, and crashes its node of the first one that is frozen.
 */
import type { Json } from '../core/model/types.ts';

/** So many of each kind, and then one in so many. */
const sealedAtFirst = 100;
const sealedLater = 8;

/** For one world, since what is frozen may depend on nothing but its seed. Kinds are told apart by `type`. */
export function createSeal(): typeof seal {
  const kinds = new Map<unknown, { sent: number }>();
  /** One message often goes to several nodes. */
  let last: Json = null;
  let lastChecksum = 0;
  return (body) => {
    if (typeof body !== 'object' || body === null) return seal(body);
    if (body === last) return lastChecksum;
    const { type } = body as { readonly type?: unknown };
    let kind = kinds.get(type);
    if (kind === undefined) {
      kind = { sent: 0 };
      kinds.set(type, kind);
    }
    const { sent } = kind;
    kind.sent = sent + 1;
    last = body;
    lastChecksum = sent < sealedAtFirst || sent % sealedLater === 0 ? seal(body) : 0;
    return lastChecksum;
  };
}

/**
 * Freezes a message through and through, and returns a checksum of its upper levels for the run's hash. Something that is frozen
 * already is taken to be frozen all the way down: a leader sends the same log entries again and again.
 */
export function seal(body: Json): number {
  if (typeof body !== 'object' || body === null) return checksumOf(body);
  let sum = 0x2545f491;
  if (Array.isArray(body)) {
    sum ^= body.length;
    for (const item of body as readonly Json[]) {
      sum = Math.imul(sum, 31) + checksumOf(item);
      if (typeof item === 'object' && item !== null) freeze(item);
    }
  } else {
    const fields = body as { readonly [key: string]: Json };
    for (const name in fields) {
      const value = fields[name] as Json;
      sum = Math.imul(sum, 31) + checksumOf(value);
      if (typeof value === 'object' && value !== null) freeze(value);
    }
  }
  Object.freeze(body);
  return sum | 0;
}

/** A deep copy of plain data. */
export function copyJson(value: Json): Json {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return (value as readonly Json[]).map(copyJson);
  // Copied at one stroke and healed: every node is observed ten times a second, and field by field is several times slower.
  const copy: { [key: string]: Json } = { ...(value as { readonly [key: string]: Json }) };
  for (const name in copy) {
    const field = copy[name];
    // As JSON has it: in a container the field would not arrive either.
    if (field === undefined) delete copy[name];
    else if (typeof field === 'object' && field !== null) copy[name] = copyJson(field);
  }
  return copy;
}

function freeze(value: object): void {
  if (Object.isFrozen(value)) return;
  if (Array.isArray(value)) {
    for (const item of value) if (typeof item === 'object' && item !== null) freeze(item);
  } else {
    const fields = value as { readonly [key: string]: unknown };
    for (const name in fields) {
      const field = fields[name];
      if (typeof field === 'object' && field !== null) freeze(field);
    }
  }
  Object.freeze(value);
}

function checksumOf(value: unknown): number {
  switch (typeof value) {
    case 'number':
      // JSON would make null of it.
      if (value - value !== 0) throw new TypeError(`a message holds ${value}: only JSON may leave a node`);
      return (value | 0) ^ ((value / 0x1_0000_0000) | 0) ^ ((value * 0x1_0000) | 0);
    case 'string': {
      let sum = value.length;
      for (let i = 0; i < value.length && i < 16; i++) sum = Math.imul(sum, 33) ^ value.charCodeAt(i);
      return sum;
    }
    case 'boolean':
      return value ? 7 : 5;
    case 'object':
      return value === null ? 3 : Array.isArray(value) ? 0x1000 + value.length : 11;
    case 'undefined':
      return 2;
    default:
      throw new TypeError(`a message holds a ${typeof value}: only JSON may leave a node`);
  }
}
