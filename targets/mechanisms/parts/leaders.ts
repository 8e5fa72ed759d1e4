/** The alert of a split brain, over what nodes say when they are asked who leads. */
import { defineSignal, milliseconds } from '../../../harness/core/model/define.ts';
import type { Signal } from '../../../harness/core/model/target.ts';
import type { History, Nanos, Observation } from '../../../harness/core/model/types.ts';
import { numberField } from './fields.ts';

/** Two nodes that say at once that they lead, round after round, for longer than a deposed leader may take to notice. */
export const leadersAtOnce = (quote: string): Signal =>
  defineSignal({
    name: 'two leaders at once',
    quote,
    fires(history) {
      const limit = milliseconds(1.5 * numberField(history.header.facts ?? null, 'electionTimeoutMs', 300));
      let since: Nanos | undefined;
      for (const round of roundsOf(history)) {
        const leaders = round.filter(({ leads }) => leads !== undefined);
        const { at } = round[0] as Observation;
        if (leaders.length < 2) since = undefined;
        else if (since === undefined) since = at;
        else if (at - since > limit) {
          const who = leaders.map(({ node, leads }) => `${node} (term ${leads?.term})`).join(' and ');
          return { at, because: `${who} have both led for ${inMs(at - since)}; ${inMs(limit)} are tolerated` };
        }
      }
      return undefined;
    },
  });

/** Observations by round: in each, every node that answered was seen once. */
export function roundsOf(history: History): readonly (readonly Observation[])[] {
  const rounds: Observation[][] = [];
  let seen = new Set<string>();
  for (const observation of history.observations) {
    const current = rounds[rounds.length - 1];
    const first = current?.[0];
    // All nodes are asked at once; whoever answers a good deal later answers another question.
    const together = first !== undefined && observation.at - first.at < milliseconds(50) && !seen.has(observation.node);
    if (current !== undefined && together) {
      current.push(observation);
      seen.add(observation.node);
    } else {
      rounds.push([observation]);
      seen = new Set([observation.node]);
    }
  }
  return rounds;
}

const inMs = (time: Nanos): string => `${Math.round(time / 1e6)} ms`;
