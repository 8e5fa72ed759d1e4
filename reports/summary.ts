/**
 * Selects an excerpt of a history: the operations that prove the anomaly, the last steps of the linearization, nearby operations
 * on the same key, and the overlapping faults. Also computes the node lanes and axes of its timeline.
 *
 * Unlike shrinking, this runs nothing.
 */

import { deathsOf } from '../harness/core/measure/deaths.ts';
import { stubNotes } from '../harness/core/model/stub.ts';
import {
  assembledNote,
  type Fault,
  type History,
  type Json,
  type Nanos,
  type NodeId,
  type Operation,
  substitutionNote,
} from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { idOf } from './gist.ts';
import { jsonText } from './text.ts';

export interface Summary {
  /** Operation indices, ordered by invocation time. */
  readonly operations: readonly number[];
  /** The operations that prove the anomaly. */
  readonly evidence: readonly number[];
  /** The number of further evidence operations that did not fit. */
  readonly leftOut: number;
  /** Ids of faults. */
  readonly faults: readonly number[];
  readonly from: Nanos;
  readonly to: Nanos;
  readonly totals: { readonly operations: number; readonly faults: number };
}

/** The anomaly that the flaw was expected to show, or else the first one. */
export const mainAnomaly = (anomalies: readonly Anomaly[], expected: readonly string[]): Anomaly | undefined => {
  const matches = anomalies.filter(({ name }) => expected.includes(name));
  return matches.find((anomaly) => anomaly.counterexample !== undefined) ?? matches[0] ?? anomalies[0];
};

/** The timeline is hard to read with more operations. */
const maxOperations = 8;
/** A history this short was shrunk, so every operation matters and is shown. */
const shortHistory = 3;

/** @param like the other variant's excerpt. A run without an anomaly shows the same operations, for comparison. */
export function summarize(history: History, anomaly: Anomaly | undefined, like?: Summary): Summary {
  const { operations } = history;
  const known = (indices: readonly number[]): number[] => indices.filter((index) => operations[index] !== undefined);
  const blocked = known(anomaly?.counterexample?.blocked.map(({ operation }) => operation) ?? []);
  const proof = [...new Set([...blocked, ...known(anomaly?.operations ?? [])])];
  const chosen = new Set(withLast(proof, maxOperations - 2));
  const evidence = [...chosen];
  const steps = anomaly?.counterexample?.stations ?? [];
  const others = steps.length > 0 ? [] : counterparts(operations, evidence);
  const requests = operations.filter(({ key }) => key !== undefined);
  // The few requests of a shrunk run include the one that overwrote the lost effect.
  const rivals = anomaly?.name === 'lost-effect' && requests.length <= maxOperations - 2 ? requests : [];
  const wanted = [
    ...rivals.map(({ index }) => index),
    ...(evidence.length > 0 && operations.length <= shortHistory ? operations.keys() : others),
    ...(anomaly === undefined ? known(like?.operations ?? []) : []),
    ...known(steps.slice(-3).map(({ operation }) => operation)),
    ...(evidence.length + others.length < (steps.length > 0 ? 3 : 2) ? neighbours(history, evidence, anomaly) : []),
  ];
  for (const index of wanted) if (chosen.size < maxOperations) chosen.add(index);

  const picked = [...chosen].map((index) => operations[index] as Operation).sort((a, b) => a.calledAt - b.calledAt);
  const moments = picked.flatMap(({ calledAt, returnedAt }) => [calledAt, returnedAt ?? history.endedAt]);
  if (anomaly?.at !== undefined) moments.push(anomaly.at);
  if (operations.length <= shortHistory && history.faults.length === 0) {
    // Without a fault, the most recent node event is the likeliest cause.
    const cause = history.events.findLast(({ kind, at }) => kind === 'note' && at < Math.min(...moments));
    if (cause !== undefined) moments.push(cause.at);
  }
  // Without operations, the evidence is in node events, which can be anywhere in the run.
  const from = picked.length === 0 ? 0 : Math.min(...moments);
  const to = picked.length === 0 ? history.endedAt : Math.max(...moments);
  return {
    operations: picked.map(({ index }) => index),
    evidence: evidence.sort((a, b) => a - b),
    leftOut: proof.length - evidence.length,
    faults: faultsOf(history, from, to).map(({ id }) => id),
    from,
    to,
    totals: { operations: operations.length, faults: history.faults.length },
  };
}

/** Shortens a proof, but keeps its last operation, which is usually the read that shows the anomaly. */
export const withLast = (proof: readonly number[], limit: number): readonly number[] =>
  proof.length <= limit ? proof : [...proof.slice(0, limit - 1), ...proof.slice(-1)];

/** True for a successful write whose output is empty or only names the node (`by`). */
export const isAcknowledgement = ({ input, completion }: Operation): boolean =>
  input !== null &&
  completion.type === 'ok' &&
  (completion.output === null || Object.keys(completion.output).join() === 'by');

/** Reads or writes alone show no violation. Pairs reads with the last writes to their key, and writes with the final read. */
function counterparts(operations: readonly Operation[], evidence: readonly number[]): number[] {
  const proof = evidence.map((index) => operations[index] as Operation);
  const [first] = proof;
  if (first?.key === undefined) return [];
  if (proof.every(isAcknowledgement)) {
    const key = JSON.stringify(first.key);
    const read = operations.findLast(
      ({ phase, completion }) => phase === 'final' && JSON.stringify(completion).includes(key),
    );
    return read === undefined ? [] : [read.index];
  }
  if (proof.some(({ input }) => input !== null)) return [];
  return operations
    .filter((write) => write.key === first.key && write.calledAt < first.calledAt && isAcknowledgement(write))
    .slice(-2)
    .map(({ index }) => index);
}

/**
 * The operations nearest in time to the evidence, on the same keys. Without evidence, uses the anomaly's keys and time. Returns
 * none if the anomaly is only about node events, which unrelated operations would obscure.
 */
function neighbours(
  { operations, events }: History,
  evidence: readonly number[],
  anomaly: Anomaly | undefined,
): number[] {
  const proof = evidence.map((index) => operations[index] as Operation);
  const at = proof[0]?.calledAt ?? anomaly?.at;
  if (at === undefined) return [];
  const listed = new Set(anomaly?.keys?.map(idOf));
  const named = operations.flatMap(({ key }) => (key !== undefined && listed.has(key) ? key : []));
  const keys = new Set<string | undefined>(proof.length > 0 ? proof.map(({ key }) => key) : named);
  if (keys.size === 0 && proof.length === 0 && events.some(({ kind }) => kind === 'note')) return [];
  const distance = ({ calledAt, returnedAt }: Operation): number =>
    calledAt <= at && (returnedAt ?? Number.POSITIVE_INFINITY) >= at
      ? 0
      : Math.min(Math.abs(calledAt - at), Math.abs((returnedAt ?? calledAt) - at));
  // An operation invoked later cannot be a cause.
  const end = proof[0]?.returnedAt ?? Number.POSITIVE_INFINITY;
  const nearest = (isRelated: (operation: Operation) => boolean, count: number): number[] =>
    operations
      .filter((operation) => operation.calledAt <= end && isRelated(operation))
      .sort((a, b) => distance(a) - distance(b) || a.index - b.index)
      .slice(0, count)
      .map(({ index }) => index);
  const [read] = proof;
  const hasKey = ({ key }: Operation): boolean => key !== undefined;
  if (read?.input === null && !hasKey(read) && operations.some(hasKey)) {
    // A read of the whole state is surrounded by other such reads. One of them, for comparison, is enough.
    const earlier = operations.filter(
      ({ index, action, phase, completion }) =>
        index < read.index && action === read.action && phase === read.phase && completion.type === 'ok',
    );
    if (read.phase === 'final') return earlier.slice(0, 1).map(({ index }) => index);
    return [...earlier.slice(-1).map(({ index }) => index), ...nearest(hasKey, 3)];
  }
  return nearest(({ key }) => keys.size === 0 || keys.has(key), proof.length > 0 ? 3 + proof.length : 6);
}

/** The faults active during the interval, or else the last one before it. */
function faultsOf(history: History, from: Nanos, to: Nanos): readonly Fault[] {
  const injected = history.faults.filter(({ skipped }) => skipped === undefined);
  const during = injected.filter((fault) => fault.from <= to && (fault.until ?? history.endedAt) >= from);
  return during.length > 0 ? during : injected.filter((fault) => fault.from <= to).slice(-1);
}

export interface Span {
  readonly kind: 'leads' | 'down' | 'paused' | 'state';
  readonly from: Nanos;
  readonly to: Nanos;
  readonly label: string;
}

export interface NodeLane {
  readonly node: NodeId;
  /** The node, plus the component if the lane shows one: `c1`, `c1 d2`. */
  readonly label: string;
  readonly spans: readonly Span[];
  readonly marks: readonly { readonly at: Nanos; readonly label: string }[];
}

/** These say nothing about the state of a node, and other parts of the page show them. */
const notesOfHarness: readonly (string | undefined)[] = [
  assembledNote,
  substitutionNote,
  stubNotes.start,
  stubNotes.end,
];

/**
 * Builds a lane per node that shows when it was leader (sampled), down or paused, and a lane per state machine that it reports.
 * A note reports a state if its data is a string, has a `state`, has `from` and `to`, or is a flag such as
 * `{ backend: 'b4', isUp: false }`.
 */
export function nodeLanes(history: History): NodeLane[] {
  const killers = new Map(deathsOf(history).map(({ event, of, fault }) => [event, of === 'fault' ? fault : undefined]));
  return history.header.nodes.flatMap((node) => {
    const events = history.events.filter((event) => event.node === node && !notesOfHarness.includes(event.name));
    const spans: Span[] = [...leadership(history, node)];
    const marks: { at: Nanos; label: string }[] = [];
    const states = new Map<string, Span[]>();
    let open: { kind: 'down' | 'paused'; from: Nanos; label: string } | undefined;
    let startedAt: Nanos = 0;
    const close = (at: Nanos): void => {
      if (open !== undefined) spans.push({ ...open, to: at });
      open = undefined;
    };
    /** Ends the open span of each given lane. */
    const leave = (at: Nanos, lanes: Iterable<Span[]>): void => {
      for (const lane of lanes) {
        const last = lane.at(-1);
        if (last?.to === Number.POSITIVE_INFINITY) lane[lane.length - 1] = { ...last, to: at };
      }
    };
    for (const event of events) {
      const { at, kind, name = kind, data } = event;
      if (kind === 'killed' || kind === 'power-cut' || kind === 'stopped' || kind === 'crashed') {
        close(at);
        leave(at, states.values());
        const killer = killers.get(event);
        const crashed = killer === undefined ? 'crashed' : `exited during ${killer.nemesis}`;
        open = { kind: 'down', from: at, label: kind === 'crashed' ? `${crashed}: ${name}` : kind };
      } else if (kind === 'paused') {
        close(at);
        open = { kind: 'paused', from: at, label: 'paused' };
      } else if (kind === 'started' || kind === 'resumed') {
        close(at);
        if (kind === 'started') startedAt = at;
      } else {
        const step = stateOf(data);
        if (step === undefined) marks.push({ at, label: data === undefined ? name : `${name} ${jsonText(data)}` });
        else {
          const label = `${node} ${step.of ?? name}`;
          const lane = states.get(label) ?? [];
          states.set(label, lane);
          leave(at, [lane]);
          const known = (lane.at(-1)?.to ?? startedAt) >= at;
          if (!known && step.from !== undefined && (lane.at(-1)?.to ?? 0) <= startedAt) {
            lane.push({ kind: 'state', from: startedAt, to: at, label: step.from });
          }
          lane.push({ kind: 'state', from: at, to: Number.POSITIVE_INFINITY, label: step.state });
        }
      }
    }
    close(history.endedAt);
    leave(history.endedAt, states.values());
    const own = { node, label: node, spans: spans.sort((a, b) => a.from - b.from), marks };
    const announced = [...states].map(([label, lane]) => ({ node, label, spans: lane, marks: [] }));
    return announced.length > 0 && spans.length + marks.length === 0 ? announced : [own, ...announced];
  });
}

function stateOf(data: Json | undefined): { state: string; from?: string; of?: string } | undefined {
  if (typeof data === 'string') return { state: data };
  if (data === null || typeof data !== 'object' || Array.isArray(data)) return undefined;
  const { state, to = state, from, instance } = data as { readonly [key: string]: Json };
  const [[, subject] = [], [flag = '', isSet] = [], ...more] = Object.entries(data);
  if (typeof subject === 'string' && /^is[A-Z]/.test(flag) && more.length === 0) {
    return { state: `${isSet ? '' : 'not '}${flag.slice(2).toLowerCase()}`, of: subject };
  }
  // `to` on its own is the recipient of a message, not a state.
  if (typeof to !== 'string' || (state ?? from) === undefined) return undefined;
  return {
    state: to,
    ...(typeof from === 'string' ? { from } : {}),
    ...(typeof instance === 'string' ? { of: instance } : {}),
  };
}

/** Each span runs from the first to the last sample in which the node claimed leadership of one term. */
function leadership(history: History, node: NodeId): Span[] {
  const spans: { kind: 'leads'; from: Nanos; to: Nanos; term: number }[] = [];
  let leads = false;
  for (const observation of history.observations) {
    if (observation.node !== node) continue;
    const term = observation.leads?.term;
    const open = spans.at(-1);
    if (term !== undefined && leads && open?.term === term) open.to = observation.at;
    else if (term !== undefined) spans.push({ kind: 'leads', from: observation.at, to: observation.at, term });
    leads = term !== undefined;
  }
  const last = spans.at(-1);
  // The node was still leader at the last sample, so assume that it stayed leader.
  if (leads && last !== undefined) last.to = history.endedAt;
  const isElected = history.events.some((event) => event.node === node && event.name === 'leader');
  // In a third-party system, clients hold the locks, not nodes.
  const isSystem = history.events.some(({ name }) => name === assembledNote);
  const what =
    history.header.workload.startsWith('lock') && !isElected && !isSystem ? 'holds the lock, token' : 'leader, term';
  const isTermless = history.observations.some(({ leads }) => leads?.termless);
  return spans.map(({ term, ...span }) => ({ ...span, label: isTermless ? 'leader' : `${what} ${term}` }));
}

export interface Axis {
  readonly width: number;
  x(at: Nanos): number;
  readonly ticks: readonly { readonly x: number; readonly label: string }[];
}

/** A linear time axis. */
export function timeAxis(from: Nanos, to: Nanos, width: number): Axis {
  const span = Math.max(1, to - from);
  const x = (at: Nanos): number => Math.min(width, Math.max(0, ((at - from) / span) * width));
  const step = niceStep(span / Math.max(2, Math.floor(width / 110)));
  const ticks = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step)
    ticks.push({ x: x(at), label: secondsText(at, step) });
  return { width, x, ticks };
}

const niceStep = (rough: Nanos): Nanos => {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, rough)));
  const step = [1, 2, 5, 10].find((factor) => factor * power >= rough) ?? 10;
  return step * power;
};

const secondsText = (at: Nanos, step: Nanos): string => {
  const decimals = Math.min(6, Math.max(0, 9 - Math.floor(Math.log10(step))));
  return `${(at / 1_000_000_000).toFixed(decimals)} s`;
};

/**
 * An axis that preserves order but not scale: it widens boxes to fit their text and compresses idle time. It is linear between
 * adjacent timestamps, so that faults and events keep their order relative to operations.
 */
export function orderAxis(
  boxes: readonly { readonly from: Nanos; readonly to: Nanos; readonly width: number }[],
  others: readonly Nanos[],
  atLeast = 0,
): Axis {
  const moments = [...new Set([...boxes.flatMap(({ from, to }) => [from, to]), ...others])].sort((a, b) => a - b);
  const ending = new Map<Nanos, { from: Nanos; width: number }[]>();
  for (const { from, to, width } of boxes) ending.set(to, [...(ending.get(to) ?? []), { from, width }]);
  const offsets = new Map<Nanos, number>();
  let position = 0;
  for (const [index, at] of moments.entries()) {
    if (index > 0) position += 18;
    for (const { from, width } of ending.get(at) ?? []) position = Math.max(position, (offsets.get(from) ?? 0) + width);
    offsets.set(at, position);
  }
  const scale = position > 0 && position < atLeast ? atLeast / position : 1;
  const positions = moments.map((at) => (offsets.get(at) as number) * scale);
  const width = Math.max(atLeast, position * scale);
  const x = (at: Nanos): number => {
    const after = moments.findIndex((moment) => moment >= at);
    if (after < 0) return width;
    if (after === 0 || moments[after] === at) return positions[after] ?? 0;
    const [a, b] = [moments[after - 1] as Nanos, moments[after] as Nanos];
    const [xa, xb] = [positions[after - 1] as number, positions[after] as number];
    return xa + ((at - a) / (b - a)) * (xb - xa);
  };
  const ticks: { x: number; label: string }[] = [];
  for (const at of moments) {
    const here = x(at);
    const label = `${(at / 1_000_000_000).toFixed(3)} s`;
    const last = ticks.at(-1);
    // Always label the end, which shows how long the last operation took.
    const hasSpace = at === moments.at(-1) || (here - (last?.x ?? -100) >= 84 && here <= width - 90);
    if (hasSpace && label !== last?.label) ticks.push({ x: here, label });
  }
  return { width, x, ticks };
}
