/**
 * Finds the first event at which two executions of one seed differ, after the determinism check has seen two different hashes.
 *
 * A hash does not reveal its input, so the run is repeated with tracing. A nondeterministic run may repeat by chance, so
 * several pairs are tried.
 */
import type { Secrets } from '../core/secrets/secrets.ts';
import { type EventCode, eventCode } from '../worlds/sim/fingerprint.ts';
import type { TimedEvent } from '../worlds/sim/services/difference.ts';
import { createSimWorld } from '../worlds/sim/world.ts';
import type { WorldFactory } from './run.ts';

const pairs = 5;
const pairsOfService = 2;
/** Bounds the memory of a trace. A typical run has tens of thousands of events. */
const maxEvents = 1_000_000;

/** @param run performs the run once, in the given world. */
export async function firstDifference(run: (createWorld: WorldFactory) => Promise<unknown>): Promise<string> {
  for (let pair = 0; pair < pairs; pair++) {
    const first = await traced(run);
    const second = await traced(run);
    const difference = differenceOf(first, second);
    if (difference !== undefined) return difference;
  }
  return `${pairs} more pairs of executions were identical, so the first differing event is unknown`;
}

/** A service's runs are slow, so each execution is compared with the first. */
export async function firstDifferenceOfService(run: (createWorld: WorldFactory) => Promise<unknown>): Promise<string> {
  const { createServiceWorld } = await import('../worlds/sim/services/world.ts');
  const { differenceOfEvents } = await import('../worlds/sim/services/difference.ts');
  const masks: Secrets['mask'][] = [];
  const mask = (text: string): string => masks.reduce((result, next) => next(result), text);
  const eventsOfRun = async (): Promise<TimedEvent[]> => {
    const events: TimedEvent[] = [];
    await run((options) => {
      if (options.secrets !== undefined) masks.push(options.secrets.mask);
      return createServiceWorld(options, (event) => events.length < maxEvents && events.push(event));
    });
    return events;
  };
  const first = await eventsOfRun();
  for (let pair = 0; pair < pairsOfService; pair++) {
    const difference = differenceOfEvents(first, await eventsOfRun(), mask);
    if (difference !== undefined) return difference;
  }
  return `${pairsOfService + 1} more executions were identical, so perhaps a driver does something only on its first use`;
}

interface Traced {
  /** Five numbers for each event. */
  readonly numbers: readonly number[];
  readonly nodes: readonly string[];
}

const width = 5;

async function traced(run: (createWorld: WorldFactory) => Promise<unknown>): Promise<Traced> {
  const numbers: number[] = [];
  let nodes: readonly string[] = [];
  await run((options) => {
    nodes = Object.keys(options.roles);
    return createSimWorld({
      ...options,
      trace(kind, time, a, b, c) {
        if (numbers.length < width * maxEvents) numbers.push(kind, time, a, b, c);
      },
    });
  });
  return { numbers, nodes };
}

function differenceOf(first: Traced, second: Traced): string | undefined {
  const end = Math.max(first.numbers.length, second.numbers.length);
  for (let offset = 0; offset < end; offset += width) {
    const left = first.numbers.slice(offset, offset + width);
    const right = second.numbers.slice(offset, offset + width);
    if (left.every((number, index) => number === right[index]) && left.length === right.length) continue;
    const [before, after] = [textOf(left, first.nodes), textOf(right, second.nodes)];
    const description = before === after ? `${before}, with different content` : `${before}; then ${after}`;
    return `the first event that differs is number ${offset / width + 1}: ${description}`;
  }
  return undefined;
}

function textOf([kind, time, a, b]: readonly number[], nodes: readonly string[]): string {
  if (kind === undefined || time === undefined || a === undefined || b === undefined) return 'the end of the run';
  const describe = descriptions[kind as EventCode];
  return `${describe(nodes[a] ?? String(a), nodes[b] ?? String(b), a)} at ${(time / 1e9).toFixed(6)} s`;
}

/** Describes a traced event. Receives its first two arguments as node names, and the first one again as a number. */
const descriptions: Readonly<Record<EventCode, (a: string, b: string, client: number) => string>> = {
  [eventCode.deliver]: (from, to) => `a message from ${from} reached ${to}`,
  [eventCode.lose]: (from, to) => `a message from ${from} to ${to} was lost`,
  [eventCode.timer]: (node) => `a timer of ${node} fired`,
  [eventCode.request]: (_, node, client) => `a request from client ${client} reached ${node}`,
  [eventCode.reply]: (_, node, client) => `${node} answered client ${client}`,
  [eventCode.settle]: (_, node, client) => `client ${client} received its reply from ${node}`,
  [eventCode.sync]: (node) => `a sync of ${node} completed`,
  [eventCode.life]: (node) => `${node} started, stopped or paused`,
  [eventCode.fault]: () => 'a fault was injected or healed',
  [eventCode.action]: () => 'the harness acted',
  [eventCode.note]: (node) => `${node} recorded a note`,
  [eventCode.wake]: () => 'a nemesis woke up',
};
