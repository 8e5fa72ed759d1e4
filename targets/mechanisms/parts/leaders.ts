/** The split-brain alert, based on the role that each node reports. */

import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Observation } from '#harness/core/model/types';
import { defineSignal } from '../../catalogue/define.ts';
import type { Signal } from '../../catalogue/flaws.ts';
import { numberField } from './fields.ts';

/** Fires if several nodes claim leadership for longer than a deposed leader may need to step down. */
export const multipleLeaders = (quote: string): Signal =>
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
          const names = leaders.map(({ node, leads }) => `${node} (term ${leads?.term})`).join(' and ');
          return {
            at,
            because: `${names} were both leader for ${formatDuration(at - since)} (limit: ${formatDuration(limit)})`,
          };
        }
      }
      return undefined;
    },
  });

/** Groups observations into polling rounds. A round has at most one observation per node. */
export function roundsOf(history: History): readonly (readonly Observation[])[] {
  const rounds: Observation[][] = [];
  let seen = new Set<string>();
  for (const observation of history.observations) {
    const current = rounds[rounds.length - 1];
    const first = current?.[0];
    // All nodes are polled at once, so a much later observation belongs to the next round.
    const isSameRound =
      first !== undefined && observation.at - first.at < milliseconds(50) && !seen.has(observation.node);
    if (current !== undefined && isSameRound) {
      current.push(observation);
      seen.add(observation.node);
    } else {
      rounds.push([observation]);
      seen = new Set([observation.node]);
    }
  }
  return rounds;
}
