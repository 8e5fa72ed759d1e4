/** Generates the histories of `bench/check.ts`: ten clients on a linearizable store, with a few timeouts and failures. */
import { closeSync, openSync, writeSync } from 'node:fs';
import type { Json } from '../../harness/core/model/types.ts';

export const workloads = ['register', 'keyed-register', 'set', 'list-append'] as const;
export const formats = ['edn', 'json', 'pitchpole'] as const;

export interface Case {
  readonly workload: (typeof workloads)[number];
  readonly format: (typeof formats)[number];
  /** If false, one read near the end returns an old value. */
  readonly isValid: boolean;
  /** Each operation is two lines: its invocation and its completion. */
  readonly operations: number;
}

interface Call {
  readonly action: string;
  readonly key?: number;
  readonly input: Json;
  /** Takes effect and returns the output, or undefined for a failure. A stale call may return an old value instead. */
  apply(stale: () => boolean): Json | undefined;
}

type Random = (below: number) => number;
type Workload = (index: number) => Call;

/** Without keys every value is unique. With keys there are five values and 200 operations per key, as in Jepsen. */
function register(random: Random, isKeyed: boolean): Workload {
  const states = new Map<number, Json>();
  return (index) => {
    const key = isKeyed ? Math.floor(index / 200) : 0;
    const keyed = isKeyed ? { key } : {};
    const value = isKeyed ? random(5) : index;
    const kind = states.has(key) ? random(5) : 0;
    const write = (output: Json) => (): Json => {
      states.set(key, value);
      return output;
    };
    if (kind < 2) return { action: 'write', ...keyed, input: value, apply: write(value) };
    const from = states.get(key) ?? null;
    if (kind === 2) {
      const apply = () => (states.get(key) === from ? write([from, value])() : undefined);
      return { action: 'cas', ...keyed, input: [from, value], apply };
    }
    const old = isKeyed ? 7 : 0;
    return { action: 'read', ...keyed, input: null, apply: (stale) => (stale() ? old : (states.get(key) ?? null)) };
  };
}

/** Unique adds, and four reads of the whole set. */
function set(operations: number): Workload {
  const elements: number[] = [];
  return (index) => {
    if ((index + 1) % Math.floor(operations / 4) === 0) {
      return { action: 'read', input: null, apply: (stale) => elements.slice(stale() ? 1 : 0) };
    }
    const apply = (): Json => {
      elements.push(index);
      return index;
    };
    return { action: 'add', input: index, apply };
  };
}

/** Elle's defaults: one to four steps, ten active keys, and 32 appends per key. */
function listAppend(random: Random): Workload {
  const lists: number[][] = [];
  const active = Array.from({ length: 10 }, (_, key) => ({ key, appends: 0 }));
  let keys = active.length;
  return () => {
    const input = Array.from({ length: 1 + random(4) }, (): [string, number, number | null] => {
      const slot = active[random(active.length)] as (typeof active)[number];
      if (slot.appends === 32) Object.assign(slot, { key: keys++, appends: 0 });
      return random(2) === 0 ? ['r', slot.key, null] : ['append', slot.key, ++slot.appends];
    });
    const apply: Call['apply'] = (stale) =>
      input.map(([verb, key, value]) => {
        const list = lists[key] ?? [];
        lists[key] = list;
        if (value === null) return [verb, key, list.slice(0, list.length > 20 && stale() ? 1 : undefined)];
        list.push(value);
        return [verb, key, value];
      });
    return { action: 'txn', input, apply };
  };
}

interface Event {
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly index: number;
  readonly process: number;
  readonly call: Call;
  readonly value: Json;
}

function* eventsOf({ workload, operations, isValid }: Case): Generator<Event> {
  let seed = 1;
  const random: Random = (below) => {
    seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
    return Math.floor((seed / 2 ** 32) * below);
  };
  const next =
    workload === 'set'
      ? set(operations)
      : workload === 'list-append'
        ? listAppend(random)
        : register(random, workload === 'keyed-register');
  const clients = Array.from({ length: 10 }, (_, process) => ({ process, open: [] as Event[] }));
  let [called, returned, isBroken] = [0, 0, false];
  const stale = (): boolean => {
    if (isValid || isBroken || called < 0.9 * operations) return false;
    isBroken = true;
    return true;
  };
  while (returned < operations) {
    const client = clients[random(clients.length)] as (typeof clients)[number];
    const event = client.open.pop();
    if (event === undefined) {
      if (called === operations) continue;
      const call = next(called);
      const invocation: Event = { type: 'invoke', index: called++, process: client.process, call, value: call.input };
      client.open.push(invocation);
      yield invocation;
    } else if (event.type === 'invoke') {
      const output = event.call.apply(stale);
      const timesOut = event.call.action !== 'read' && random(2000) === 0;
      const type = timesOut ? 'info' : output === undefined ? 'fail' : 'ok';
      client.open.push({ ...event, type, value: type === 'ok' ? (output ?? null) : event.value });
    } else {
      if (event.type === 'info') client.process += clients.length;
      returned++;
      yield event;
    }
  }
}

const edn = (value: Json): string =>
  Array.isArray(value)
    ? `[${value.map(edn).join(' ')}]`
    : typeof value === 'string'
      ? `:${value}`
      : `${value ?? 'nil'}`;

function lineOf({ format }: Case, { type, index, process, call, value }: Event, position: number): string {
  const { action, key } = call;
  const time = position * 250_000;
  if (format === 'pitchpole') {
    const completion = type === 'ok' ? { type, output: value } : { type, error: type === 'info' ? 'timeout' : 'no' };
    const invocation = { index, process, node: `n${(process % 5) + 1}`, action, key: key?.toString(), input: value };
    return JSON.stringify(
      type === 'invoke' ? { t: type, ...invocation, at: time } : { t: 'return', index, at: time, completion },
    );
  }
  const keyed = key === undefined ? value : [key, value];
  if (format === 'json') return JSON.stringify({ index: position, time, type, process, f: action, value: keyed });
  return `{:index ${position}, :time ${time}, :type :${type}, :process ${process}, :f :${action}, :value ${edn(keyed)}}`;
}

export function writeCase(file: string, given: Case): void {
  const descriptor = openSync(file, 'w');
  const header = { t: 'header', pitchpole: 2, target: 'bench', world: 'sim', seed: 1, variant: {}, schedule: [] };
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const isOwn = given.format === 'pitchpole';
  let lines = isOwn ? [JSON.stringify({ ...header, nodes, concurrency: 10, workload: 'unknown' })] : [];
  let position = 0;
  const flush = (): void => {
    writeSync(descriptor, lines.map((line) => `${line}\n`).join(''));
    lines = [];
  };
  for (const event of eventsOf(given)) if (lines.push(lineOf(given, event, position++)) === 10_000) flush();
  if (isOwn) lines.push(JSON.stringify({ t: 'end', at: position * 250_000 }));
  flush();
  closeSync(descriptor);
}
