/** What all scenarios of a database share: each brings about one situation while clients write. */

import { counted } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos } from '#harness/core/model/types';
import type { Plan } from '../../parts/definition.ts';
import { type Clients, clientsOf } from '../clients.ts';
import { type Database, recoveryLimitOf } from '../options.ts';
import { begin } from '../settle.ts';
import type { SituationName, Words } from '../situations.ts';

export interface Stage extends StepControls {
  readonly database: Database;
  readonly clients: Clients;
}

export interface DatabaseScenario {
  readonly name: SituationName;
  about(words: Words, database: Database): string;
  /** Whether a database of this shape can meet it. */
  appliesTo(database: Database): boolean;
  /** What the stack lacks for it, if it does. That is reported. */
  lacks?(database: Database): string | undefined;
  readonly nemeses: readonly string[];
  readonly settings?: Plan['settings'];
  /** How long its faults and the recovery usually take. */
  duration(database: Database): Nanos;
  /** Resolves to a clause on what happened. The recovery phase reads the data. */
  steps(stage: Stage): Promise<string>;
}

/** Long enough that a loss which `maxLoss` does not accept can be told from one that it does. */
export const outlastingLoss = ({ maxLoss }: Database): Nanos => seconds(2) + (maxLoss === 'any' ? 0 : 1.5 * maxLoss);

/** The same for an outage and `maxDowntime`. */
export const outlastingDowntime = ({ maxDowntime }: Database): Nanos =>
  maxDowntime === undefined ? 0 : maxDowntime + seconds(5);

/** What the search shares with the scenarios. Each sample opens a connection and drops it, which MySQL holds against a client. */
export const tuningOf = (database: Database): Pick<Plan, 'recoverWithin' | 'observeEvery' | 'shows'> => ({
  recoverWithin: recoveryLimitOf(database),
  observeEvery: seconds(5),
  shows: ['maxLoss', 'maxDowntime'],
});

export const planOf = (scenario: DatabaseScenario, database: Database): Plan => ({
  ...tuningOf(database),
  ...(scenario.settings && { settings: scenario.settings }),
  nemeses: scenario.nemeses,
  duration: outlastingLoss(database) + scenario.duration(database),
  async steps(controls) {
    const clients = clientsOf(controls, database);
    const stopFollowing = clients.followRoles();
    await begin(controls, database, clients);
    const stage = { ...controls, database, clients };
    const proof = await scenario.steps(stage);
    // The recovery phase must begin at once, or an outage would seem to end here.
    void stopFollowing();
    return `${proof}; ${counted(clients.acknowledgedSince(0).length, 'write')} had been acknowledged by then`;
  },
});

/** Clients write from a while before the faults until they end. */
export async function whileWriting<Result>(stage: Stage, faults: () => Promise<Result>): Promise<Result> {
  const { clients, database, sleep, now, until } = stage;
  const stopWriting = clients.keepWriting();
  await sleep(outlastingLoss(database));
  const since = now();
  await until(recoveryLimitOf(database), 'no write succeeded', () => clients.acknowledgedSince(since).length > 0);
  const result = await faults();
  // A write that hangs would leave the recovery without requests until it times out.
  void stopWriting();
  return result;
}

/** Resolves to whether a write that is sent from now on succeeds in time. */
export async function awaitWrite({ clients, now, within }: Stage, limit: Nanos): Promise<boolean> {
  const since = now();
  return (await within(limit, () => clients.acknowledgedSince(since).length > 0)) === true;
}
