/** Thousands of writes at once, so that a node that is away can no longer catch up from the others' logs. */

import { counted } from '#harness/core/measure/format';
import { isOk } from '#harness/core/measure/outcomes';
import type { NodeId } from '#harness/core/model/types';
import { type MoveContext, presentNodes, type RoundState, replicaNodes, without } from '../play/state.ts';
import { countField, type FieldsOf, type MoveDefinition } from './definition.ts';
import { replicas } from './needs.ts';

const fields = { count: countField.max(1_000_000) };
type Move = FieldsOf<typeof fields>;

export const flood: MoveDefinition<'flood', typeof fields> = {
  name: 'flood',
  about: 'thousands of writes',
  fields,
  needs: [
    replicas,
    {
      text: 'a contract other than `lock`, `events` and `partitioning`',
      isMet: ({ generation }) => generation.replicas?.floodAt !== undefined,
    },
  ],
  // A failure that does not need a snapshot needs only a few writes.
  cheaper: ({ count }) => (count > fewWrites ? { move: { do: 'flood', count: fewWrites }, gain: 2 } : undefined),
  play,
};

const writers = 16;
const fewWrites = 3;
/** In multiples of `reactsWithin`. A slow service gets fewer writes, and one that refuses them gets no more. */
const times = { longest: 30, withoutSuccess: 2, afterFailure: 0.1 };

async function play({ round, search, tell }: MoveContext, { count }: Move): Promise<void> {
  const { now, sleep, generation } = search;
  const { replicas, reactsWithin } = generation;
  const floodAt = replicas?.floodAt;
  const entries = entriesOf(round);
  if (floodAt === undefined || entries.length === 0) return;
  tell(`the service gets up to ${counted(count, 'write')}, as fast as it takes them`);
  const start = now();
  let succeededAt = start;
  let left = count;
  let serving = entries.find((node) => node === search.leaders.among(entries)) ?? (entries[0] as NodeId);
  const isOver = (): boolean =>
    left <= 0 ||
    now() - start > times.longest * reactsWithin ||
    now() - succeededAt > times.withoutSuccess * reactsWithin;

  const keepWriting = async (writer: number): Promise<void> => {
    for (let node = serving, failures = 0; !isOver();) {
      const write = await floodAt(node, writer);
      if (write === undefined) return;
      if (isOk(write)) {
        left--;
        succeededAt = now();
        serving = node;
        continue;
      }
      await sleep(times.afterFailure * reactsWithin);
      node = node === serving ? (entries[(writer + ++failures) % entries.length] as NodeId) : serving;
    }
  };
  await Promise.all(Array.from({ length: writers }, (_, writer) => keepWriting(writer)));
  search.tally.count('floods', left <= 0 ? 'complete' : 'cutShort');
}

/** The nodes that take requests, and are not away. */
const entriesOf = (round: RoundState): NodeId[] =>
  without(round.search.clientNodes, without(replicaNodes(round.search), presentNodes(round)));
