/**
 * Turns actions and invariants into a workload. Every read of an invariant is an operation in the history, and every invariant is
 * a checker, so they are stored, reported and replayed like any other.
 */

import { nothing, phases } from '../../core/generators/generators.ts';
import { any } from '../../core/generators/generators-by-thread.ts';
import type { Effect, Workload } from '../../core/model/target.ts';
import type { Accepted } from '../accept.ts';
import { checkerOf } from '../invariants/checker.ts';
import { type Invariant, knowingActions, unknownAction } from '../invariants/invariant.ts';
import { readOf } from '../invariants/readings.ts';
import { mistake, preview } from '../mistakes.ts';
import type { ResolvedAction } from './action.ts';
import { actionsChecker } from './checker.ts';
import { finalPhase, finalTimeoutOf, isOk, pause } from './final-phase.ts';
import { poll } from './poll.ts';
import { requests } from './requests.ts';

export interface Application {
  /** Empty if the user's test suite sends the requests. */
  readonly actions: ReadonlyMap<string, ResolvedAction>;
  readonly invariants: readonly Invariant[];
  readonly acceptedStatuses?: Accepted['statuses'];
  /** The nodes and services that may exit. */
  readonly acceptedCrashes?: readonly string[] | undefined;
  /** How many `users` there are. Default: 1. */
  readonly users?: number | undefined;
  /** False if it has neither an invariant nor a checker. */
  readonly isChecked?: boolean;
}

/** Tells each invariant about the rest of the application. @throws HarnessError if they do not fit together */
export function assembled(application: Application): Application {
  refuseMismatches(application);
  const { actions, acceptedStatuses } = application;
  const invariants = application.invariants.map((invariant) => ({
    ...knowingActions(invariant, [...actions.keys()]),
    acceptsNotFound: acceptedStatuses?.[invariant.name]?.[0] === 404,
  }));
  return { ...application, invariants };
}

/** The actions and invariants that a workload was made from, if it was. */
export const applicationIn = (workload: Workload): Application | undefined =>
  'application' in workload ? (workload.application as Application) : undefined;

export function workloadOf(name: string, application: Application): Workload & { readonly application: Application } {
  const { actions, invariants } = application;
  const effects = effectsOf(application);
  const read = invariants.filter((invariant) => invariant.read !== undefined);
  const watched = read.filter(({ always, sometimes }) => always !== undefined || sometimes !== undefined);
  const isSuite = actions.size === 0;
  return {
    name,
    about: isSuite
      ? 'The requests of a test suite.'
      : `The actions ${[...actions.keys()].join(', ')}, checked against their invariants.`,
    application,
    effects,
    // An old value of an invariant's read is usually a valid one, and so is a second copy of an idempotent request.
    sabotages: Object.values(effects).includes('write') ? ['lost-write', 'double-write'] : ['lost-write'],
    opening: watched.length,
    generator: ({ rate }) =>
      phases(
        // The first reads see the initial state, such as the total that must be conserved.
        any(...watched.map((invariant) => poll(readOf(invariant), { pause, isDone: isOk }))),
        any(
          isSuite ? nothing : requests(actions, rate),
          ...watched.map((invariant) => poll(readOf(invariant), { pause: invariant.every, isDone: () => false })),
        ),
      ),
    final: ({ soFar }) => (soFar === undefined ? nothing : finalPhase(application, soFar)),
    finalTimeout: finalTimeoutOf(application),
    checkers: () => [...invariants.map(checkerOf), actionsChecker(application)],
  };
}

/** For `--sabotage`. Only actions that an invariant names are known to write. */
function effectsOf({ actions, invariants }: Application): Readonly<Record<string, Effect>> {
  const effectOf = (name: string): Effect => {
    if (actions.get(name)?.step?.isRead) return 'none';
    if (!invariants.some((invariant) => invariant.actions.includes(name))) return 'none';
    return actions.get(name)?.idempotent === true ? 'repeatable-write' : 'write';
  };
  const names = [...actions.keys(), ...invariants.map(({ name }) => name)];
  return Object.fromEntries(names.map((name) => [name, effectOf(name)]));
}

function refuseMismatches({ actions, invariants }: Application): void {
  const names = new Set([...actions.keys(), 'actions', 'serving']);
  for (const invariant of invariants) {
    if (typeof invariant?.name !== 'string' || !Array.isArray(invariant.actions)) {
      throw mistake(
        `\`invariants\` contains ${preview(invariant)}, which is not an invariant.`,
        'Create it with `always`, `eventually`, `sometimes` or one of the ready-made invariants.',
      );
    }
    const { name } = invariant;
    if (names.has(name)) throw mistake(`The name \`${name}\` is already in use.`, 'Give the invariant another name.');
    names.add(name);
    const missing = invariant.actions.find((action) => !actions.has(action));
    if (missing !== undefined) throw unknownAction(name, missing, [...actions.keys()]);
  }
}
