/** Takes the place of both other endings if the service names no leader: each node is cut off in turn, so that others take the lead. */

import { stepNote } from '#harness/core/search/round';
import { cutOff } from '../../moves/parts/outages.ts';
import { readAt } from '../reading.ts';
import { awaitWrite } from '../writes/await-write.ts';
import type { Aftermath } from './strategy.ts';

export async function readWithoutEach({ round, replicas, start, random }: Aftermath): Promise<void> {
  const { search, disruptions } = round;
  for (const node of random.shuffle(replicas.nodes())) {
    search.note(stepNote, { text: `Now ${node} is cut off, and the others are read.` });
    await cutOff(round, [node]);
    const write = await awaitWrite(round);
    if (write !== undefined) await readAt(search, replicas, [write.node], start);
    await disruptions.end(disruptions.active);
  }
  await search.generation.verify?.();
}
