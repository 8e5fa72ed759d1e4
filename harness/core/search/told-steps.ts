/** What a run with stored rounds did, as numbered sentences. The numbers run through the whole history, so `inspect --at` can take one. */
import { injectedFaults } from '../measure/phases.ts';
import { milliseconds } from '../model/define.ts';
import { hookFault } from '../model/steps.ts';
import type { Fault, History, Nanos, NodeEvent } from '../model/types.ts';
import { groupsOf } from '../util/groups.ts';
import { episodeNote, type StepNote, stepNote } from './round.ts';

export interface ToldStep {
  /** Counted from 1. */
  readonly number: number;
  readonly at: Nanos;
  readonly text: string;
}

/** Only steps call these, although often some time after their sentence. */
const hooksOfMembers = ['leave', 'addLearner', 'join'];
/** On containers, a step calls its hook this soon after its sentence. */
const callDelay = milliseconds(5);

/** The hooks that were called in the background between two steps of a round count as a step too, since a failure may need them. */
export function toldSteps(history: History): ToldStep[] {
  const notes = history.events.filter(({ kind, name }) => kind === 'note' && name === stepNote);
  const written = notes.map(({ at, data }) => ({ at: (data as StepNote).at ?? at, text: (data as StepNote).text }));
  const inBackground = injectedFaults(history).filter((fault) => isHookInBackground(fault, notes));
  const borders = history.events.filter(
    ({ kind, name }) => kind === 'note' && [stepNote, episodeNote].includes(name ?? ''),
  );
  const stretches = groupsOf(inBackground, ({ from }) => String(borders.findLastIndex(({ at }) => at <= from)));
  const ofHooks = stretches.map((calls) => ({ at: calls[0].from, text: describeCalls(calls) }));
  return [...written, ...ofHooks].sort((a, b) => a.at - b.at).map((step, index) => ({ number: index + 1, ...step }));
}

/** The hooks of a workload have a prefix, which the steps leave out. */
const nameOf = ({ options }: Fault): string => String(options.action).replace(/^hooks\./, '');

function isHookInBackground(fault: Fault, notes: readonly NodeEvent[]): boolean {
  const { nemesis, from } = fault;
  const action = nameOf(fault);
  if (nemesis !== hookFault || hooksOfMembers.includes(action)) return false;
  return !notes.some(({ at, data }) => at <= from && from <= at + callDelay && (data as StepNote).hook === action);
}

function describeCalls(calls: readonly Fault[]): string {
  const clauses = groupsOf(calls, nameOf).map((same) => {
    const nodes = [...new Set(same.flatMap((call) => call.nodes))].sort().join(', ');
    const called = `\`${nameOf(same[0])}\` is called`;
    if (same.length === 1) return `${called} at ${nodes}`;
    return `${called} ${same.length} times at ${nodes} (last at ${((same.at(-1) as Fault).from / 1e9).toFixed(3)} s)`;
  });
  return `In the background, ${clauses.join(', and ')}.`;
}
