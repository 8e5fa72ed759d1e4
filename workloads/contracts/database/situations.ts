/** The faults that the tests of a database bring about. Each is a row of the table of costs, and has its own advice. */

import type { Cause } from '#harness/core/costs/model';
import type { DatabaseLayout, Topic } from '#harness/core/model/database';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Nanos } from '#harness/core/model/types';
import { auditNote } from './rules/audits.ts';

interface Situation {
  title(words: Words): string;
  /** Of these, the first with any advice governs a loss. */
  readonly loss: readonly Topic[];
  /** The same for an outage. */
  readonly outage: readonly Topic[];
}

/** What a database calls its nodes. */
export interface Words {
  readonly leader: string;
  readonly follower: string;
  /** All of them, with the matching form of a verb. */
  all(one: string, several: string, article?: string): string;
  readonly coordinators: string;
}

export function wordsOf({ members, leaderName, coordinators }: DatabaseLayout): Words {
  const isSingle = members.length === 1;
  return {
    leader: isSingle ? 'server' : (leaderName ?? 'first member'),
    follower: { primary: 'replica', leader: 'follower', none: 'member' }[leaderName ?? 'none'],
    all: (one, several, article = '') =>
      isSingle && coordinators === undefined ? `${article}server ${one}` : `all servers ${several}`,
    coordinators: coordinators?.name ?? '',
  };
}

export const situations = {
  restart: {
    title: ({ leader }) => `${leader} restarts at once`,
    loss: ['crash', 'replication'],
    outage: ['detection'],
  },
  'leader-dies': {
    title: ({ leader }) => `${leader} dies`,
    loss: ['replication', 'crash'],
    outage: ['detection'],
  },
  'leader-cut-off': {
    title: ({ leader }) => `${leader} is cut off`,
    loss: ['replication'],
    outage: ['detection'],
  },
  'follower-cut-off': {
    title: ({ follower }) => `${follower} is cut off`,
    loss: ['replication'],
    outage: ['follower'],
  },
  'promoted-restarts': {
    title: ({ follower }) => `promoted ${follower} restarts`,
    loss: ['crash', 'replication'],
    outage: ['promotion', 'detection'],
  },
  'coordinators-lost': {
    title: ({ coordinators }) => `${coordinators} loses its quorum`,
    loss: ['replication'],
    outage: ['coordinators'],
  },
  'power-loss': {
    title: ({ all }) => all('loses power', 'lose power'),
    loss: ['power'],
    outage: ['coldStart'],
  },
  recreate: {
    title: ({ all }) => all('is recreated', 'are recreated'),
    loss: ['volume', 'crash'],
    outage: ['coldStart'],
  },
} satisfies Record<string, Situation>;

export type SituationName = keyof typeof situations;

/** The note that comes right before the faults of a situation. Data: its name. */
const beginningNote = 'database-fault';

export const announce = ({ note }: StepControls, name: SituationName): void => note(beginningNote, name);

/** A situation lasts until the next audit. */
export function situationAt({ events }: History, time: Nanos): SituationName | undefined {
  const last = events.findLast(({ at, name }) => at <= time && (name === beginningNote || name === auditNote));
  return last?.name === beginningNote ? (last.data as SituationName) : undefined;
}

/** A search also cuts the leader off without announcing it. Both would be rows with the same title. */
export const situationLike = (cause: Cause): SituationName | undefined =>
  cause.kind === 'fault' && cause.nemesis === 'partition' && cause.role === 'leader' ? 'leader-cut-off' : undefined;

export const causeOf = (name: SituationName, layout: DatabaseLayout): Cause => ({
  kind: 'named',
  name,
  title: situations[name].title(wordsOf(layout)),
});
