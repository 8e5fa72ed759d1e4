/** The in-memory limiter of rate-limiter-flexible (https://github.com/animir/node-rate-limiter-flexible). */

import { crashes } from '../../checkers/availability/crashes.ts';
import { type AdmissionOptions, admission } from '../../checkers/traffic/admission.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import type { Scenario } from '../../harness/core/model/target.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { callClient } from '../mechanisms/parts/clients.ts';
import { field } from '../mechanisms/parts/fields.ts';
import { staysBlocked } from './shared/blocked.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { clocksSetBack, eagerUser } from './shared/scenarios.ts';
import { fileOf } from './shared/sources.ts';

type Limiter = new (options: {
  points: number;
  duration: number;
  blockDuration: number;
}) => {
  /** Rejects with the key's state if no points are left. */
  consume(key: string): Promise<unknown>;
  penalty(key: string, points: number): Promise<unknown>;
  block(key: string, seconds: number): Promise<unknown>;
};

const reference = {
  points: 20,
  durationSeconds: 1,
  /** How long to block a key that exceeds its limit. 0 disables blocking. */
  blockSeconds: 0,
  /** Block the user `eager` after its first request, as after a wrong password. */
  punishes: false,
  /** Block with `block()` instead of a penalty that exceeds the limit. */
  blocks: true,
} as const;
const library: Package = { name: 'rate-limiter-flexible', majors: [11] };
const version = 'rate-limiter-flexible 11.6.2';

const limiterNode: NodeFactory = (environment, variant) => {
  const { points, durationSeconds, blockSeconds, punishes, blocks } = readSettings(reference, variant);
  // The main module loads the backends for all supported stores.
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

/**
 * Limits that allow the points of this many windows in quick succession, and a rejection once those of one window are used up.
 * A fixed window starts at a key's first request, so two windows can be consumed around its end.
 */
const windows = (count: number): AdmissionOptions => ({
  rate: reference.points,
  burst: ((count + 1) * reference.points) / 2,
  slack: ((count - 1) * reference.points) / 2,
});
const keepers = ({ header }: { readonly header: { readonly nodes: readonly string[] } }) => header.nodes;
const checkedBy = (scenario: Scenario, ...checkers: Scenario['checkers']): Scenario => ({
  ...scenario,
  checkers: [...checkers, crashes()],
});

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
        section: fileOf(version, 'CONTEXT.md'),
        symptoms: 'A penalized key is admitted again when its window ends, long before `blockDuration` has passed.',
        causes:
          '`consume()` starts a block only on the call that crosses the limit, so no block starts if a penalty has crossed it first.',
        detection: 'After a penalty, compare `msBeforeNext` of the next rejection with `blockDuration`.',
        prevention: 'Call `block()` to block a key.',
      },
      worlds: ['sim'],
      flaws: [
        defineFlaw({
          name: 'penalty',
          about:
            'a key that a penalty took beyond its limit is admitted in the next window instead of being blocked for `blockDuration`',
          switches: { blocks: false },
          expect: ['not-blocked'],
          scenario: {
            ...checkedBy(eagerUser, staysBlocked('eager')),
            settings: { punishes: true, blockSeconds: 60 },
            // A user who exceeds the limit only once is blocked to the end, so the others must stay far below it.
            workloadOptions: { ...eagerUser.workloadOptions, users: 100 },
          },
          documentation: {
            isBroken: true,
            quote:
              'A key that has used up its points should be blocked for `blockDuration`, and `penalty()` is described as equivalent to `consume()`',
            source: `${fileOf(version, 'CONTEXT.md')}, blockDuration and penalty; also in 11.7.1`,
          },
        }),
      ],
      controls: [
        {
          name: 'eager-user',
          about: 'the scenario of the built-in rate limiter: many users, one of whom far exceeds the limit',
          scenario: checkedBy(eagerUser, admission({ ...windows(2), keepers })),
        },
        {
          name: 'clocks-set-back',
          about: 'as `eager-user`, with the clock set back; windows end by timer and must not be affected',
          // The heal sets the clock forward again, which ends one more window early.
          scenario: checkedBy(clocksSetBack, admission({ ...windows(3), keepers })),
        },
      ],
    }),
  ],
});
