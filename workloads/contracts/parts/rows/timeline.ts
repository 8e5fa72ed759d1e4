/** Finds operations and faults by their time, also in a long history. */
import { episodeAt, episodesOf } from '../../../../harness/core/measure/episodes.ts';
import { type Interval, injectedFaults } from '../../../../harness/core/measure/phases.ts';
import { hookFault } from '../../../../harness/core/model/steps.ts';
import type { Fault, History, Nanos, NodeId, Operation } from '../../../../harness/core/model/types.ts';
import { asPlainFault, type Injected } from '../history.ts';
import { remembered } from '../remembered.ts';
import { countWhile } from '../sorted.ts';

/** The operations that were called in the interval, but not at its end. They must be in the order of the history. */
export const calledIn = (operations: readonly Operation[], { from, to }: Interval): Operation[] =>
  operations.slice(
    countWhile(operations, ({ calledAt }) => calledAt < from),
    countWhile(operations, ({ calledAt }) => calledAt < to),
  );

/** The faults and the calls of hooks, earliest first. One that is not healed lasts for ever. */
export const faultsAndHooksOf = (history: History): Injected[] =>
  injectedFaults(history)
    .map((fault) => ({ ...asPlainFault(fault), until: fault.until ?? Number.POSITIVE_INFINITY }))
    .sort((a, b) => a.from - b.from);

export const isHook = ({ nemesis }: Fault): boolean => nemesis === hookFault;

export const faultsOf = (history: History): Injected[] => faultsAndHooksOf(history).filter((fault) => !isHook(fault));

export const hooksOf = (history: History): Injected[] => faultsAndHooksOf(history).filter(isHook);

export const isCrash = ({ nemesis }: Fault): boolean => ['kill', 'power', 'torn-write'].includes(nemesis);

export const isActive = ({ from, until }: Injected, at: Nanos): boolean => from <= at && at < until;

export const overlaps = (fault: Injected, { from, to }: Interval): boolean => fault.from < to && from < fault.until;

/** The node that was last seen to lead. */
export function leaderAt({ observations }: History, at: Nanos): NodeId | undefined {
  for (let position = countWhile(observations, (sample) => sample.at <= at) - 1; position >= 0; position--) {
    const sample = observations[position];
    if (sample?.leads !== undefined) return sample.node;
  }
  return undefined;
}

const knownEpisodes = remembered(episodesOf);

/** Whether the fault may have met nodes that were still recovering, so that the time promised for one fault does not apply. */
export const mayMeetRecovery = (history: History, { from }: Fault): boolean =>
  episodeAt(knownEpisodes(history), from)?.overlaps === true;
