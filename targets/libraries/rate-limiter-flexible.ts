/** rate-limiter-flexible, with the limits of one process in its memory (https://github.com/animir/node-rate-limiter-flexible). */

import { crashes } from '../../checkers/availability/crashes.ts';
import { admission } from '../../checkers/traffic/admission.ts';
import { defineFlaw, definePattern, defineTarget } from '../../harness/core/model/define.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import type { Scenario } from '../../harness/core/model/target.ts';
import { callClient } from '../mechanisms/parts/clients.ts';
import { field } from '../mechanisms/parts/fields.ts';
import { staysBlocked } from './shared/blocked.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { clocksSetBack, eagerUser } from './shared/scenarios.ts';

type Limiter = new (options: {
  points: number;
  duration: number;
  blockDuration: number;
}) => {
  /** Rejects with what is known of the key where nothing is left. */
  consume(key: string): Promise<unknown>;
  penalty(key: string, points: number): Promise<unknown>;
  block(key: string, seconds: number): Promise<unknown>;
};

const day = 24 * 3600;
const reference = {
  points: 20,
  durationSeconds: 1,
  /** Of who has asked for more than there is; 0 for not at all. */
  blockSeconds: 0,
  /** The user `eager` is to be blocked after the first request, as after a wrong password. */
  punishes: false,
  /** By `block`, and not by a penalty that uses up all points. */
  blocks: true,
} as const;
const library: Package = { name: 'rate-limiter-flexible', major: 11 };
const version = 'rate-limiter-flexible 11.6.2';

const limiterNode: NodeFactory = (environment, variant) => {
  const { points, durationSeconds, blockSeconds, punishes, blocks } = readSettings(reference, variant);
  // The main module asks for the clients of all its stores.
  const RateLimiter = load<Limiter>(library, environment, '/lib/RateLimiterMemory.js');
  const limiter = new RateLimiter({ points, duration: durationSeconds, blockDuration: blockSeconds });
  const punish = (user: string): Promise<unknown> =>
    blocks ? limiter.block(user, blockSeconds) : limiter.penalty(user, points + 1);
  return {
    start() {},
    onMessage() {},
    onRequest(body, reply) {
      const user = String(field(body, 'key'));
      limiter
        .consume(user)
        .then(() => (punishes && user === 'eager' ? punish(user) : undefined))
        .then(
          () => reply({ outcome: 'ok' }),
          () => reply({ outcome: 'limited' }),
        );
    },
    inspect: () => ({ role: 'limiter' }),
  };
};

/** A window begins with a key's first request: around its end twice the points can be consumed. */
const windows = { rate: reference.points, burst: reference.points, slack: reference.points };
const keepers = ({ header }: { readonly header: { readonly nodes: readonly string[] } }) => header.nodes;
const checkedBy = (scenario: Scenario, ...checkers: Scenario['checkers']): Scenario => ({
  ...scenario,
  checkers: [...checkers, crashes()],
});
const plenty = 100;
const monthly = { rate: plenty / (30 * day), burst: plenty, keepers };

export const rateLimiterFlexible = defineTarget({
  name: 'rate-limiter-flexible',
  kind: 'library',
  worlds: ['sim'],
  install: installOf(library),
  roles: () => ({ l1: 'limiter' }),
  defaultNodes: 1,
  reference,
  node: limiterNode,
  clients: { requests: callClient },
  patterns: [
    definePattern({
      id: 'rate-limiter-flexible/rate-limit',
      title: 'rate-limiter-flexible in memory',
      card: {
        section: `${version}, README; the prevention is ours`,
        symptoms: 'counts and limits the number of events and protects from DoS and brute force attacks at any scale',
        prevention: 'Block keys with block(), not by penalties. Keep durations below 24 days in memory.',
      },
      worlds: ['sim'],
      flaws: [
        defineFlaw({
          name: 'penalty',
          about:
            'a key whose points were used up by a penalty is not blocked for `blockDuration`, but free again with the next window',
          switches: { blocks: false },
          expect: ['not-blocked'],
          scenario: {
            ...checkedBy(eagerUser, staysBlocked('eager')),
            settings: { punishes: true, blockSeconds: 60 },
          },
          documentation: {
            isBroken: true,
            quote: 'If >0, block key for this many seconds once points exhausted.',
            source: `${version}, CONTEXT.md, “blockDuration”`,
          },
        }),
        defineFlaw({
          name: 'month',
          about: 'a limit for 30 days lets everybody in: the timer that ends the window rings at once',
          switches: { durationSeconds: 30 * day },
          expect: ['over-admission'],
          scenario: {
            ...checkedBy(eagerUser, admission(monthly)),
            settings: { points: plenty, durationSeconds: 24 * day },
          },
          documentation: {
            isBroken: false,
            quote: 'Max duration/blockDuration ~24 days (2147483 sec) due to `setTimeout` limitation.',
            source: `${version}, CONTEXT.md`,
          },
        }),
      ],
      controls: [
        {
          name: 'eager-user',
          about: 'what our own limiter goes through: many users, one of whom asks for far too much',
          scenario: checkedBy(eagerUser, admission({ ...windows, keepers })),
        },
        {
          name: 'clocks-set-back',
          about: 'the same, and the clock is set back: limits end with timers, whatever the clock says',
          scenario: checkedBy(clocksSetBack, admission({ ...windows, keepers })),
        },
      ],
    }),
  ],
});
