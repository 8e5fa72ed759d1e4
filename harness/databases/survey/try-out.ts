/** Writes to a cluster once, so that a missing permission shows before any test, and so that its servers open their files. */
import { setTimeout as pause } from 'node:timers/promises';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import type { Session, Writes } from '../family.ts';
import { type Entered, endpointOf, inTime } from './access.ts';
import { type Cluster, membersOf, nodesOf } from './clusters.ts';
import type { OpenStack } from './stack.ts';

/** A new topic or stream may have no leader yet. */
const patienceMs = 20_000;
const retryPauseMs = 500;

/** @throws HarnessError if no member takes a write */
export async function tryOut(stack: OpenStack, cluster: Cluster, writes: Writes): Promise<void> {
  const members = membersOf(cluster).filter(({ description }) => description.takesWrites);
  const errors: string[] = [];
  for (const start = performance.now(); performance.now() - start < patienceMs; await pause(retryPauseMs)) {
    for (const member of members) {
      const error = await whyNoWrite(stack, cluster, member, writes);
      if (error === undefined) return;
      errors.push(error);
    }
  }
  throw new HarnessError({
    code: 'bad-input',
    message: `${nodesOf(membersOf(cluster)).join(', ')} took no write, even without faults (${errors.at(-members.length) ?? 'none is writable'}).`,
    hint: 'If the login lacks a permission, give another with --login user:password. Otherwise check the stack, and --writes.',
  });
}

/** Undefined if the port has taken one. */
export async function whyNoWrite(
  stack: OpenStack,
  cluster: Cluster,
  port: Entered,
  writes: Writes,
): Promise<string | undefined> {
  const options = { writes, kind: port.description.kind, size: nodesOf(membersOf(cluster)).length };
  let session: Session | undefined;
  try {
    session = await inTime(cluster.family.connect(await endpointOf(stack, port), options));
    await inTime(session.prepare());
    await inTime(session.add(0));
    return undefined;
  } catch (error) {
    return errorMessage(error);
  } finally {
    session?.close();
  }
}
