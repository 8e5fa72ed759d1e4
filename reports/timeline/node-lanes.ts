/** The lanes of a timeline that show what each node was: leader, down, paused, or in a state of its own. */

import { exemptionNote } from '../../harness/core/exemptions/exemptions.ts';
import { caveatNote } from '../../harness/core/faults/caveats.ts';
import { unsimulatedNote } from '../../harness/core/faults/malfunction.ts';
import { stubNotes } from '../../harness/core/model/stack/stub.ts';
import {
  assembledNote,
  type History,
  type Json,
  type JsonObject,
  type Nanos,
  type NodeEvent,
  type NodeId,
  substitutionNote,
} from '../../harness/core/model/types.ts';
import { witnessNote } from '../../harness/core/test/witnesses.ts';
import { jsonText } from '../text.ts';

export interface Span {
  readonly kind: 'leads' | 'down' | 'paused' | 'state';
  readonly from: Nanos;
  readonly to: Nanos;
  readonly label: string;
  /** The node is down because it exited, and not because it was killed or stopped. */
  readonly isCrash?: true;
}

export interface NodeLane {
  readonly node: NodeId;
  /** The node, plus the component if the lane shows one: `c1`, `c1 d2`. */
  readonly label: string;
  readonly spans: readonly Span[];
  /** The events that report no state. There can be thousands, of which few are drawn. */
  readonly marks: readonly NodeEvent[];
}

export const markLabel = ({ kind, name = kind, data }: NodeEvent): string =>
  data === undefined ? name : `${name} ${jsonText(data)}`;

/** These say nothing about the state of a node, and other parts of the page show them. */
const notesOfHarness: readonly (string | undefined)[] = [
  assembledNote,
  substitutionNote,
  unsimulatedNote,
  caveatNote,
  witnessNote,
  exemptionNote,
  stubNotes.start,
  stubNotes.end,
];

/**
 * Builds a lane per node that shows when it was leader (sampled), down or paused, and a lane per state machine that it reports.
 * A note reports a state if its data is a string, has a `state`, has `from` and `to`, or is a flag such as
 * `{ backend: 'b4', isUp: false }`.
 */
export function nodeLanes(history: History): NodeLane[] {
  return history.header.nodes.flatMap((node) => {
    const events = history.events.filter((event) => event.node === node && !notesOfHarness.includes(event.name));
    const spans: Span[] = [...leadership(history, node)];
    const marks: NodeEvent[] = [];
    const states = new Map<string, Span[]>();
    let open: Omit<Span, 'to'> | undefined;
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
        const { causedBy }: { causedBy?: string } = Object(data);
        const crashed = causedBy === undefined ? 'crashed' : `exited during ${causedBy}`;
        if (kind === 'crashed') open = { kind: 'down', from: at, label: `${crashed}: ${name}`, isCrash: true };
        else open = { kind: 'down', from: at, label: kind };
      } else if (kind === 'paused') {
        close(at);
        open = { kind: 'paused', from: at, label: 'paused' };
      } else if (kind === 'started' || kind === 'resumed') {
        close(at);
        if (kind === 'started') startedAt = at;
      } else {
        const step = stateOf(data);
        if (step === undefined) marks.push(event);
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
  const fields = data as JsonObject;
  const names = Object.keys(fields);
  const flag = names[1] ?? '';
  if (names.length === 2 && /^is[A-Z]/.test(flag)) {
    const [subject, isSet] = Object.values(fields);
    const adjective = flag.slice('is'.length).toLowerCase();
    if (typeof subject === 'string') return { state: isSet ? adjective : `not ${adjective}`, of: subject };
  }
  const { state, to = state, from, instance } = fields;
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
