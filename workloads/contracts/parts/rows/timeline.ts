/** Finds faults by their time, also in a long history. */
import { episodeAt, episodesOf } from '#harness/core/measure/episodes';
import { type Interval, injectedFaults } from '#harness/core/measure/phases';
import { hookFault } from '#harness/core/model/steps';
import type { Fault, History, Nanos } from '#harness/core/model/types';
import { asPlainFault, type Injected } from '../history.ts';
import { remembered } from '../remembered.ts';

/** The faults and the calls of hooks, earliest first. One that is not healed lasts for ever. */
export const faultsAndHooksOf = (history: History): Injected[] =>
  injectedFaults(history)
    .map((fault) => ({ ...asPlainFault(fault), until: fault.until ?? Number.POSITIVE_INFINITY }))
    .sort((a, b) => a.from - b.from);

export const isHook = ({ nemesis }: Fault): boolean => nemesis === hookFault;

export const faultsOf = (history: History): Injected[] => faultsAndHooksOf(history).filter((fault) => !isHook(fault));

export const hooksOf = (history: History): Injected[] => faultsAndHooksOf(history).filter(isHook);

export const isCrash = ({ nemesis }: Fault): boolean => ['kill', 'stop', 'power', 'torn-write'].includes(nemesis);

export const isActive = ({ from, until }: Injected, at: Nanos): boolean => from <= at && at < until;

export const overlaps = (fault: Injected, { from, to }: Interval): boolean => fault.from < to && from < fault.until;

const knownEpisodes = remembered(episodesOf);

/** Whether the fault may have met nodes that were still recovering, so that the time promised for one fault does not apply. */
export const mayMeetRecovery = (history: History, { from }: Fault): boolean =>
  episodeAt(knownEpisodes(history), from)?.overlaps === true;
