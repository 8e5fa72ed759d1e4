/** The operations of a generated history. */

import { isOk } from '#harness/core/measure/outcomes';
import type { Invocation } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { turnsOn, weighted } from '../../search/draws.ts';
import type { Generation } from '../../search/generation.ts';
import { newestKey, nodeOfClient } from '../../search/load.ts';
import { createNewKeys } from '../parts/rows/key-names.ts';
import { asWrite } from '../parts/rows/lost-writes.ts';
import { tryOut } from '../parts/try-out.ts';
import type { Group } from './scenarios/group.ts';

const shares = { lists: 0.2, appends: 0.6, recentKey: 0.6 };
/** Many keys are written only once, because a later write would hide a loss. */
const weights = { create: 5, 'read-newest': 2, read: 3, write: 1, cas: 2, delete: 2 };

/** A read returns the whole list, so lists are kept short. */
const operationsPerList = 40;
/** Operations on the last few keys meet each other, and the writes whose outcome is still unknown. */
const recentKeys = 3;

export function createLoad(group: Group): Generation['operate'] {
  const { send, clientNodes, has } = group;
  const newKey = createNewKeys(group.random, turnsOn(group.random) ? 0.8 : 0);
  const possible = (Object.keys(weights) as (keyof typeof weights)[]).filter(
    (kind) => (kind !== 'cas' && kind !== 'delete') || has(kind),
  );
  const kinds = weighted(possible, (kind) => weights[kind]);
  const keys: string[] = [];
  const lastSeen = new Map<string | undefined, number>();
  let lastValue = 0;
  let listOperations = 0;

  function ofList(random: Random): Invocation {
    const key = `l${Math.floor(listOperations++ / operationsPerList)}`;
    return random.chance(shares.appends)
      ? { action: 'append', key, input: ++lastValue }
      : { action: 'list', key, input: null };
  }
  function create(): Invocation {
    const key = newKey();
    keys.push(key);
    lastSeen.set(key, ++lastValue);
    return { action: 'write', key, input: lastValue };
  }
  function next(random: Random): Invocation {
    if (has('append') && random.chance(shares.lists)) return ofList(random);
    const kind = random.pick(kinds);
    if (kind === 'read-newest') return { action: 'read', key: newestKey(group), input: null };
    if (kind === 'create' || keys.length === 0) return create();
    const key = random.pick(random.chance(shares.recentKey) ? keys.slice(-recentKeys) : keys);
    if (kind === 'read') return { action: 'read', key, input: null };
    if (kind === 'cas') return { action: 'cas', key, input: [lastSeen.get(key) ?? 0, ++lastValue] };
    return { action: 'write', key, input: kind === 'delete' ? null : ++lastValue };
  }
  return async (client, route) => {
    const node = route?.node ?? nodeOfClient(clientNodes, client);
    const operation = await send({
      ...next(route?.random ?? group.random),
      node,
      isPatient: route?.isPatient === true,
    });
    const value = operation.action === 'read' ? operation.completion.output : asWrite(operation).input;
    if (isOk(operation) && typeof value === 'number') lastSeen.set(operation.key, value);
    return operation;
  };
}

/** Repeats `cas` and `delete` until they succeed. Each attempt gets a key of its own, since an earlier one may still take effect. */
export async function tryUpdates(group: Group): Promise<void> {
  const send: Group['send'] = async ({ action }) => {
    const { key = '', input, node } = await group.commit();
    return group.send(
      action === 'cas' ? { action, key, input: [input, 0], node } : { action: 'write', key, input: null, node },
    );
  };
  for (const action of ['cas', 'delete'].filter(group.has))
    await tryOut({ ...group, send }, () => ({ action, input: null }));
}
