/** Waits until a database without faults serves and has one leader, and then reads all that it has. */

import { caveatNote } from '#harness/core/faults/caveats';
import { formatDuration } from '#harness/core/measure/format';
import { commonestError } from '#harness/core/measure/serving';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { Invocation, NodeId, Operation } from '#harness/core/model/types';
import { isOk } from '../parts/history.ts';
import { type Clients, clientsOf, preparationAt } from './clients.ts';
import { type Database, recoveryLimitOf } from './options.ts';
import { type Audit, auditNote, differencesIn, lossesIn, missingFrom } from './rules/audits.ts';

/** Repeats a request until it is served, and ends the steps or the run if it is not. */
type Insist = RecoveryControls['mustServe'];

/** As long as a container may take to become ready. */
const formsWithin = seconds(120);
/** A write that one member has acknowledged may take a moment to show at another. */
const showsWithin = seconds(3);
const retryPause = milliseconds(500);

/** Waits until the cluster is as it was when it was examined, and sees each operation succeed. */
export async function begin(controls: StepControls, database: Database, clients: Clients): Promise<void> {
  for (const clause of database.untestedData ?? []) controls.note(caveatNote, clause);
  await awaitFormed(controls, clients);
  const insist = insistingFor(controls, database);
  for (const member of database.members) await clients.askRole(member);
  // Some leaders are those of the set, which does not exist yet.
  await insist((attempt) => preparationAt(clients.claimants()[0] ?? memberAt(clients, attempt)));
  await settle(controls, database, clients, insist);
  await controls.cluster.syncDisks?.(controls.cluster.nodes);
}

const memberAt = ({ members }: Clients, position: number): NodeId => members()[position % members().length] as NodeId;

export async function awaitFormed({ send, sleep, now, giveUp }: StepControls, clients: Clients): Promise<void> {
  for (const start = now(); ; await sleep(retryPause)) {
    const { completion } = await send({ action: 'findGap', input: null, node: clients.leader(), isPatient: true });
    const gap = completion.type === 'ok' ? completion.output : completion.error;
    if (gap === null) return;
    if (now() - start > formsWithin) giveUp(`the cluster did not form within ${formatDuration(formsWithin)}: ${gap}`);
  }
}

/** For the steps. If they give up, the recovery phase decides whether the database stays broken. */
export const insistingFor =
  ({ send, sleep, now, giveUp }: StepControls, database: Database): Insist =>
  async (invocationOf, isServed = isOk, lacks = undefined) => {
    const limit = recoveryLimitOf(database);
    const attempts: Operation[] = [];
    for (const start = now(); now() - start < limit; await sleep(retryPause)) {
      const attempt = await send(invocationOf(attempts.length));
      if (isServed(attempt)) return attempt;
      attempts.push(attempt);
    }
    const reason = attempts.every(isOk) ? lacks : commonestError(attempts);
    return giveUp(`\`${attempts[0]?.action}\` did not succeed within ${formatDuration(limit)} (${reason})`);
  };

export async function recover(controls: RecoveryControls, database: Database): Promise<void> {
  const wasAudited = controls.soFar().events.some(({ name }) => name === auditNote);
  // A database that never worked has nothing to recover.
  if (!wasAudited) return;
  const clients = clientsOf(controls, database);
  const stopFollowing = clients.followRoles();
  await settle(controls, database, clients, controls.mustServe).finally(stopFollowing);
}

/** The caller follows the roles meanwhile. */
export async function settle(
  controls: StepControls,
  database: Database,
  clients: Clients,
  insist: Insist,
): Promise<void> {
  const stops = [clients.keepWriting(), clients.keepPreparing()];
  try {
    await insist(clients.addAt);
    await awaitRoles(database, clients, insist);
  } finally {
    await Promise.all(stops.map((stop) => stop()));
  }
  for (const position of clients.entries().keys()) await insist(() => clients.addAt(position));
  await audit(controls, database, clients, insist);
}

async function awaitRoles({ leaderName }: Database, clients: Clients, insist: Insist): Promise<void> {
  const questionTo = (node: NodeId): Invocation => ({ action: 'getRole', input: null, node });
  for (const member of clients.members()) {
    await insist(() => questionTo(member));
    await clients.askRole(member);
  }
  if (leaderName === undefined) return;
  await insist(
    (attempt) => questionTo(memberAt(clients, attempt)),
    () => clients.claimants().length === 1,
    `not exactly one member claimed to be the ${leaderName}`,
  );
}

/** Reads until the copies agree or their time is up, and notes which reads count. */
async function audit(controls: StepControls, database: Database, clients: Clients, insist: Insist): Promise<void> {
  const { now, sleep, soFar, note } = controls;
  const read = (action: string, nodeOf: () => NodeId): Promise<Operation> =>
    insist(() => ({ action, input: null, node: nodeOf(), isPatient: true }));
  const lostBefore = new Set(lossesIn(soFar()).flatMap(({ writes }) => writes.map(({ index }) => index)));
  for (const start = now(); ; await sleep(retryPause)) {
    const from = now();
    const copies: Operation[] = [];
    for (const member of database.hasCopies ? clients.members() : []) copies.push(await read('readCopy', () => member));
    const reads: Audit = { read: await read('read', clients.leader), copies };
    const isWhole = missingFrom(reads.read, soFar()).every(({ index }) => lostBefore.has(index));
    const isSettled = differencesIn(reads).length === 0 && (isWhole || from - start > showsWithin);
    if (isSettled || from - start > recoveryLimitOf(database)) return note(auditNote, { from });
  }
}
