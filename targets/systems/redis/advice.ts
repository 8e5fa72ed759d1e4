/** The settings that govern what Redis loses. */
import type { Remedy } from '#harness/databases/family';
import { priceOfReplica, priceOfSync, remedyIf } from '../parts/family.ts';

export const adviceOnLog = (hasLog: boolean): Remedy[] =>
  remedyIf(!hasLog, {
    setting: { name: 'appendonly', value: 'no', spellings: ['aof_enabled'] },
    remedy:
      'Set it to `yes` on each server. Without it, a server starts from its last snapshot, and its replicas follow.',
    price: 'Each write then goes to a file too, which is rewritten from time to time.',
  });

export const adviceOnSync = (value: string): Remedy[] =>
  remedyIf(value !== 'always', {
    setting: { name: 'appendfsync', value },
    remedy: 'Set it to `always`.',
    price: priceOfSync,
  });

/** @param flag makes the clients wait for replicas */
export function adviceOnReplication(settingOf: (name: string) => string | undefined, flag: string): Remedy[] {
  const asynchronous = 'No setting prevents this, because a primary does not wait for its replicas.';
  const bound: Remedy =
    Number(settingOf('min-replicas-to-write') ?? 0) > 0
      ? {
          setting: { name: 'min-replicas-max-lag', value: settingOf('min-replicas-max-lag') ?? '10' },
          remedy: `${asynchronous} A lower value bounds the loss to fewer seconds.`,
          price: 'A shorter stall of the replicas then stops all writes.',
        }
      : {
          setting: { name: 'min-replicas-to-write', value: '0' },
          remedy: `${asynchronous} With \`1\`, and \`min-replicas-max-lag 3\`, it loses those of about 4 s.`,
          price: 'A primary without a replica then refuses writes.',
        };
  const wait: Remedy = {
    remedy: `An application that confirms each write with \`WAIT\` loses far fewer. To test that, add \`${flag}\`.`,
    price: priceOfReplica,
  };
  return [bound, wait];
}
