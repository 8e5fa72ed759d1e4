/** Sends operations without waiting for their answers. */

import { z } from 'zod';
import { counted } from '#harness/core/measure/format';
import type { Random } from '#harness/core/util/random';
import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import { countField, type FieldsOf, type MoveDefinition } from './definition.ts';
import { replicas } from './needs.ts';

const fields = {
  /** Any operations of the load, reads of the newest write, or writes of 1 MB. */
  what: z.enum(['requests', 'reads', 'large-writes']).default('requests'),
  count: countField.max(10_000).default(1),
};
type Move = FieldsOf<typeof fields>;

export const send: MoveDefinition<'send', typeof fields> = {
  name: 'send',
  about: 'a node gets a few requests',
  fields,
  needs: [replicas],
  isAuxiliary: true,
  whyNot: ({ what }, { hasLargeWrites }) =>
    what === 'large-writes' && !hasLargeWrites
      ? ['only `replication` has large writes', 'Send `requests`.']
      : undefined,
  inMixedFaults: {
    weight: 2,
    draw: ({ random }) => ({
      role: 'leader',
      fields: { what: random.pick(['requests', 'reads'] as const), count: drawCount(random) },
    }),
  },
  cheaper: ({ what, count }) =>
    count > 1 ? { move: { do: 'send', what, count: Math.ceil(count / 3) }, gain: 0.5 } : undefined,
  reaches: 'first group',
  play,
};

/** The time between two reads of a `send` move, as a fraction of `reactsWithin`. */
const readInterval = 1 / 200;
const mostRequests = 16;
const nouns = { requests: 'request', reads: 'read', 'large-writes': 'large write' };

export const drawCount = (random: Random): number => random.int(1, mostRequests);

async function play({ round, search, nodes, random, tell }: MoveContext, { what, count }: Move): Promise<void> {
  const { replicas, reactsWithin } = search.generation;
  const node = nodes.find((one) => replicas?.electsLeader && search.clientNodes.includes(one));
  if (what === 'reads' && replicas?.readers.length === 0) return;
  tell(`${node === undefined ? 'the service' : nameOf(search, [node])} gets ${counted(count, nouns[what])}`);
  for (let sent = 0; sent < count; sent++) {
    if (what === 'large-writes' && replicas?.writeLarge !== undefined) round.load.track(replicas.writeLarge());
    else if (what !== 'reads' || replicas === undefined) round.load.send(node, random);
    else {
      const reader = node ?? random.pick(replicas.readers);
      round.load.track(search.sleep(sent * readInterval * reactsWithin).then(() => replicas.readNewest(reader)));
    }
  }
}
