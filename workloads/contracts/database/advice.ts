/** Chooses the advice for a row of the table of costs. */

import type { Advice } from '#harness/core/costs/advice';
import type { Cause, FaultCost } from '#harness/core/costs/model';
import type { DatabaseLayout, Topic } from '#harness/core/model/database';
import { seconds } from '#harness/core/model/define';
import { type SituationName, situations } from './situations.ts';

/** A shorter outage gets no advice. */
const longOutage = seconds(3);

const withoutSetting = {
  loss: 'No setting that pitchpole knows prevents this.',
  outage: 'No setting that pitchpole knows shortens this.',
};

export function adviceOn({ cause, lostWrites, writes: { longest } }: FaultCost, layout: DatabaseLayout): Advice[] {
  const topics = topicsOf(cause);
  // A power loss is a crash too, so it takes both to prevent its loss.
  const adviceAbout = (topic: Topic): Omit<Advice, 'on'>[] =>
    (topic === 'power' ? (['crash', 'power'] as const) : [topic]).flatMap((one) => layout.advice[one] ?? []);
  const firstOf = (on: Advice['on'], among: readonly Topic[]): Advice[] => {
    const found = among.map(adviceAbout).find(({ length }) => length > 0);
    return (found ?? [{ remedy: withoutSetting[on] }]).map((advice) => ({ on, ...advice }));
  };
  const ofLoss = lostWrites.total > 0 ? firstOf('loss', topics.loss) : [];
  if (longest === undefined || longest.value < longOutage || cause.kind === 'overlap') return ofLoss;
  // A server that finds its peers in another state, or has lost its own records, may never start again.
  const isLasting = longest.margin === undefined;
  const ofFiles = topics.loss.filter((topic) => topic !== 'replication');
  return [...ofLoss, ...firstOf('outage', isLasting ? ['coldStart', ...ofFiles, ...topics.outage] : topics.outage)];
}

type Topics = Readonly<Record<Advice['on'], readonly Topic[]>>;

/** The rows of a search have only a nemesis and a role. */
function topicsOf(cause: Cause): Topics {
  if (cause.kind === 'named') return situations[cause.name as SituationName];
  if (cause.kind !== 'fault') return { loss: ['crash', 'replication', 'power'], outage: [] };
  if (cause.group !== undefined) return situations['coordinators-lost'];
  if (cause.nemesis === 'power' || cause.nemesis === 'crash-point') return situations['power-loss'];
  if (cause.role === 'follower') return situations['follower-cut-off'];
  // No spare helps if all are away.
  if (cause.role === 'followers') return { ...situations['follower-cut-off'], outage: [] };
  return situations[cause.nemesis === 'kill' ? 'restart' : 'leader-cut-off'];
}
