/** Validates a stored round, which a user may have edited. A step that the player does not know would test nothing. */

import { unknownNode } from '../core/model/types.ts';
import type { Trigger } from '../core/search/round.ts';
import { episodeNote } from '../core/search/round.ts';
import { count, type Fields, type Issue, listOf, number, object, oneOf, optional, string, variants } from './schema.ts';

const trigger = variants<Trigger['on']>('on', {
  time: {},
  acknowledgement: {},
  leader: {},
  file: { calls: listOf(string), nth: count },
  line: {},
  message: { nth: count },
});

/** The player checks its fields. */
const move = object({ do: string });

const role = oneOf(
  'leader',
  'follower',
  'any',
  'all',
  'followers',
  'cause',
  'same',
  'longest-away',
  'last-returned',
  'backend',
);

const round = object({
  kind: string,
  stream: count,
  rate: number,
  hooksEveryMs: optional(number),
  steps: listOf(
    object({ stream: count, trigger, delayMs: number, role, group: optional(string), node: optional(string), move }),
  ),
  ending: oneOf('read', 'each-leads', 'each-leaves'),
});

const startOfRound = object({ data: object({ round: optional(round) }) });

/** Validates the round of an event, if it has one. Other events pass, including a node's own note with the same name. */
export const storedRound = (event: Fields): Issue | undefined =>
  event.name === episodeNote && event.node === unknownNode ? startOfRound(event) : undefined;
