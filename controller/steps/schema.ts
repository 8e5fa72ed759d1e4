/** What a steps file may contain. A step is one flat mapping, in which the fields of its trigger and of its move stand side by side. */

import { z } from 'zod';
import { moves as definitions } from '../../workloads/search/moves.ts';
import { maxNodes } from '../options/values.ts';

const whole = (least: number, most: number): z.ZodNumber => z.number().int().min(least).max(most);
const stream = whole(0, 2 ** 32 - 1);
const name = z.string().min(1);
/** Up to a day. */
const millisecondsFrom = (least: number): z.ZodNumber => z.number().min(least).max(86_400_000);
const nth = whole(1, 1_000_000).default(1);
const call = z.enum(['create', 'write', 'truncate', 'allocate', 'link', 'rename', 'remove', 'sync']);

/** The fields of each trigger. */
export const triggers = {
  time: {},
  acknowledgement: {},
  leader: {},
  file: { calls: z.array(call).min(1).default(['sync']), nth },
  line: {},
  message: { nth },
};

/** The fields of each move. */
export const moves = Object.fromEntries(definitions.map(({ name, fields }) => [name, fields]));

const namesOf = <Table extends object>(table: Table): [keyof Table & string] =>
  Object.keys(table) as [keyof Table & string];

/** The fields that every step has. */
export const stepSchema = z.object({
  trigger: z.enum(namesOf(triggers)).default('time'),
  delayMs: millisecondsFrom(0).default(0),
  role: z
    .enum([
      'leader',
      'follower',
      'followers',
      'any',
      'all',
      'cause',
      'same',
      'longest-away',
      'last-returned',
      'backend',
    ])
    .optional(),
  group: name.optional(),
  node: name.optional(),
  move: z.enum(namesOf(moves)),
  stream: stream.optional(),
});

const roundSchema = z.strictObject({
  kind: name.default('written steps'),
  rate: z.number().min(0).max(1_000_000).default(0),
  hooksEveryMs: millisecondsFrom(1).optional(),
  ending: z.enum(['read', 'each-leads', 'each-leaves']).default('read'),
  stream: stream.optional(),
  steps: z.array(z.looseObject({})),
});

export const fileSchema = z.strictObject({
  test: name,
  seed: stream.optional(),
  nodes: whole(1, maxNodes).optional(),
  set: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).optional(),
  rounds: z.array(roundSchema).min(1),
});
