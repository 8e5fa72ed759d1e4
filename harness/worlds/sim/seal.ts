/**
 * Protects data that leaves a node. Sender and receiver share a message object, so it is frozen to make any mutation
 * throw. State that the harness keeps is copied, because the node continues to change it.
 *
 * Freezing every message would take 20% of a run's time, so only a sample is frozen. Code that mutates shared messages
 * does so repeatedly, and crashes on the first frozen one.
 */
import type { Json } from '../../core/model/types.ts';

/** The first 100 messages of each type are frozen, and then every 8th. */
const initialSamples = 100;
const sampleInterval = 8;

/** Creates a sampler for one world, so that what is frozen depends only on the seed. Groups messages by `type`. */
export function createSeal(): typeof seal {
  const kinds = new Map<unknown, { sent: number }>();
  /** Caches the last result, because a message is often broadcast. */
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
    lastChecksum = sent < initialSamples || sent % sampleInterval === 0 ? seal(body) : 0;
    return lastChecksum;
  };
}

/**
 * Deep-freezes a message and returns a checksum of its top level for the run's hash. An object that is already frozen
 * is assumed to be deeply frozen, because a leader resends the same log entries many times.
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
  // Spreading and then fixing up is several times faster than copying field by field, and every node is observed ten
  // times per second.
  const copy: { [key: string]: Json } = { ...(value as { readonly [key: string]: Json }) };
  for (const name in copy) {
    const field = copy[name];
    // Match JSON, which drops the field when the node runs in a container.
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
      // JSON would turn NaN and Infinity into null.
      if (value - value !== 0) throw new TypeError(`a message contains ${value}, which is not valid JSON`);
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
      throw new TypeError(`a message contains a ${typeof value}, which is not valid JSON`);
  }
}
