/** Says which of its aims a run has reached. With `upgrade`, each release must reach them. */

import type { Interval } from '#harness/core/measure/phases';
import type { StepControls } from '#harness/core/model/steps';
import { type Witness, witnessOf } from '#harness/core/test/witnesses';
import type { Generation } from '../generation.ts';
import { nodesToUpgrade } from '../moves/parts/redeploy.ts';
import type { PlayState } from '../play/state.ts';
import { type Aim, aimsOf, type Means, restartOfEachIn, untested } from './aims.ts';
import { describeFailedHook, hookOutcomesIn } from './calls.ts';
import { firstRestartOfAll, partOf } from './periods.ts';

/** In the order in which a run passes through them. A `last` aim may be seen at any time. */
export type Stage = 'old' | 'new' | 'last';

/** What the generator knows of a witness that some round can bring about. */
export interface Wanted {
  readonly id: string;
  readonly stage: Stage;
  readonly means: Means;
  /** Other aims of its stage count only after it. */
  readonly isRestart?: boolean;
}

interface StagedAim {
  readonly id: string;
  readonly stage: Stage;
  readonly aim: Aim;
}

const always: Interval = { from: 0, to: Number.POSITIVE_INFINITY };

function stagedAimsOf(controls: StepControls, generation: Generation): StagedAim[] {
  const aims = aimsOf(controls, generation);
  const repeatable = aims.filter(({ isLasting, endsRun }) => !isLasting && !endsRun);
  const { isTrial = false } = controls.soFar().header.changed ?? {};
  const last = [...aims.filter(({ isLasting }) => isLasting), ...aims.filter(({ endsRun }) => endsRun && isTrial)];
  const canUpgrade = nodesToUpgrade(controls, generation).length > 0;
  return [
    ...repeatable.map((aim): StagedAim => ({ id: aim.name, stage: 'old', aim })),
    ...(canUpgrade ? repeatable : []).map((aim): StagedAim => ({ id: `${aim.name} after upgrade`, stage: 'new', aim })),
    ...last.map((aim): StagedAim => ({ id: aim.name, stage: 'last', aim })),
  ];
}

export function wantedBy(controls: StepControls, generation: Generation): Wanted[] {
  const wanted = stagedAimsOf(controls, generation).flatMap(({ id, stage, aim }) =>
    aim.means === undefined
      ? []
      : { id, stage, means: aim.means, isRestart: id === 'survives' || aim === generation.restartOfEach },
  );
  const rollsBack = controls.cluster.redeployment?.toleratesRollback && nodesToUpgrade(controls, generation).length > 0;
  return rollsBack ? [...wanted, { id: 'toleratesRollback', stage: 'old', means: { do: 'roll-back' } }] : wanted;
}

/** The witnesses that a search needs if it draws its own rounds. */
export function witnessesOfSearch(search: PlayState): Witness[] {
  const ofAims = stagedAimsOf(search, search.generation).map((staged) => witnessOfAim(search, staged));
  return [...witnessesOfService(search), ...ofAims].map((witness) => ({ ...witness, isOfSearch: true }));
}

/** Whatever rounds a run plays, the hooks that it calls and the upgrades that it makes must have an effect. */
export const witnessesOfMoves = (search: PlayState): Witness[] => [
  ...witnessesOfHooks(search),
  ...witnessesOfUpgrades(search),
];

function witnessesOfUpgrades({ cluster: { redeployment }, containerChanges }: PlayState): Witness[] {
  const upgraded = [...containerChanges].filter(([, changes]) => changes.has('upgrade')).map(([node]) => node);
  if (upgraded.length === 0) return [];
  const lack =
    'no upgraded node ran anything new, so check that it names another image, or mounts the files that the command uses';
  return [witnessOf(untested('upgrade', lack), !upgraded.every((node) => redeployment?.ignoresChanges?.(node)))];
}

function witnessesOfHooks({ soFar }: PlayState): Witness[] {
  const history = soFar();
  const calls = hookOutcomesIn(history);
  // A repeated write is sent as a hook, and may be refused.
  const operations = new Set(history.operations.map(({ action }) => action));
  const hooks = new Set(calls.map(({ action }) => action).filter((action) => !operations.has(action)));
  return [...hooks].map((hook) =>
    witnessOf(
      describeFailedHook(hook),
      calls.some(({ action, type }) => action === hook && type === 'ok'),
    ),
  );
}

function witnessOfAim(search: PlayState, { id, stage, aim }: StagedAim): Witness {
  const { soFar, releases, generation } = search;
  const history = soFar();
  const period = { old: { from: 0, to: releases.oldUntil }, new: releases.upgraded, last: always }[stage];
  const ofStage = partOf(history, period ?? { from: 0, to: 0 });
  // An upgrade of all nodes restarts them too.
  const restartIn =
    restartOfEachIn(search, generation)?.completedIn ?? (stage === 'old' ? firstRestartOfAll : undefined);
  const part = aim.needsRestart && restartIn ? partOf(ofStage, { ...always, from: restartIn(ofStage) }) : ofStage;
  const when = stage === 'new' ? 'in the new release, ' : aim.needsRestart ? 'after a restart, ' : '';
  if (aim.isSeenIn(part)) return { id, lack: `${when}${aim.lackIn(part)}`, seen: 1 };
  return { id, lack: aim.isSeenIn(history) ? `${when}${aim.lackIn(part)}` : aim.lackIn(history), seen: 0 };
}

/** Of the keys of the service that only the search uses. */
function witnessesOfService(search: PlayState): Witness[] {
  const { cluster, tally, generation } = search;
  const { changes = [], toleratesRollback = false, apply } = cluster.redeployment ?? {};
  function why(isPossible: boolean, need: string): string {
    if (apply === undefined) return ' (the simulator has that only for Linux programs: use `-w docker`)';
    return isPossible ? '' : ` (it needs ${need})`;
  }
  const ofUpgrade = why(
    nodesToUpgrade(search, generation).length > 0 || search.releases.oldUntil < search.now(),
    'nodes that survive a kill',
  );
  const ofMember = why(generation.replicas?.hooks?.includes('leave') === true, 'the hooks `leave` and `join`');
  const all = [
    {
      id: 'upgrade',
      isNamed: changes.includes('upgrade'),
      lack: `there was no upgrade of all nodes${ofUpgrade}`,
      count: tally.of('upgrades', 'complete') + tally.of('upgrades', 'partial'),
    },
    {
      id: 'toleratesRollback',
      isNamed: toleratesRollback,
      lack: `no node was rolled back${ofUpgrade}`,
      count: tally.of('upgrades', 'rolledBack'),
    },
    {
      id: 'newMember',
      isNamed: changes.includes('newMember'),
      lack: `no node joined as a new member${ofMember}`,
      count: tally.of('members', 'new'),
    },
    {
      id: 'progress',
      isNamed: cluster.hasProgress === true && generation.replicas?.electsLeader === true,
      lack: 'that of the followers was never compared with that of a leader',
      count: tally.of('audits', 'progress'),
    },
  ];
  return all
    .filter(({ isNamed }) => isNamed)
    .map(({ id, lack, count }) => ({ id, lack: untested(id, lack), seen: Math.min(1, count) }));
}
