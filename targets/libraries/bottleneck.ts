/** Bottleneck (https://github.com/SGrondin/bottleneck). */
import { crashes } from '../../checkers/availability/crashes.ts';
import { okShare } from '../../checkers/availability/ok-share.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { within } from '../mechanisms/parts/scenario.ts';
import { sendWithin } from './shared/caller.ts';
import { bulkheadControl, reference as common, hanging, perDependency } from './shared/limits.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { readmeOf } from './shared/sources.ts';

type Bottleneck = new (options: {
  readonly [name: string]: number;
}) => {
  schedule(options: { readonly expiration?: number }, work: () => Promise<void>): Promise<void>;
};

const reference = {
  ...common,
  /** Replace the limiter when the clock goes backwards. */
  renews: true,
  /** Abort each request at its own timeout. */
  endsRequests: true,
} as const;
const library: Package = { name: 'bottleneck', majors: [2] };
const version = 'bottleneck 2.19.5';
const overflow = 2;

export const bottleneck = defineTarget({
  ...callers,
  name: 'bottleneck',
  install: installOf(library),
  reference,
  node: guarded((environment, variant) => {
    const { capacity, callTimeoutMs, renews, endsRequests } = readSettings(reference, variant);
    const Limiter = load<Bottleneck>(library, environment);
    const limiters = () =>
      perDependency(() => new Limiter({ maxConcurrent: capacity, highWater: 5, strategy: overflow }));
    let limiterOf = limiters();
    let last = 0;
    return {
      call(request) {
        const now = environment.clock.now();
        if (renews && now < last) limiterOf = limiters();
        last = now;
        return limiterOf(request.to).schedule(endsRequests ? {} : { expiration: callTimeoutMs }, () =>
          endsRequests ? sendWithin(environment, request, callTimeoutMs) : request.send(),
        );
      },
      outcomeOf({ message }: Error) {
        if (message.includes('dropped')) return 'rejected';
        return message.includes('timed out') || message === 'timeout' ? 'timeout' : 'error';
      },
    };
  }),
  patterns: [
    definePattern({
      id: 'bottleneck/bulkhead',
      title: 'Bottleneck as a bulkhead',
      card: {
        section: readmeOf(version),
        symptoms:
          'A slow dependency has more open requests than `maxConcurrent` allows. Or an idle limiter starts no jobs for a while, and drops them once `highWater` is reached.',
        causes:
          '`expiration` fails a job and frees its slot, but does not stop its work. Start times are computed from the wall clock, so setting the clock back delays the next job by the same amount.',
        detection:
          'Count the requests in flight at the HTTP client or at the dependency, and alert when they exceed `maxConcurrent`. If jobs stall, check the host’s logs for a clock step.',
        prevention:
          'Abort each request at its own timeout. Let NTP slew the clock instead of stepping it, or replace the limiter when the clock goes backwards.',
      },
      worlds: ['sim'],
      flaws: [
        defineFlaw({
          name: 'expiration',
          about: 'an expired job frees its slot while it is still running, so more than `maxConcurrent` jobs execute',
          switches: { endsRequests: false },
          expect: ['over-capacity'],
          scenario: hanging,
          documentation: {
            isBroken: false,
            quote:
              'A job that exceeds `expiration` is documented to fail with an error; nothing says that its work stops',
            source: readmeOf(version, 'job-options'),
          },
        }),
        defineFlaw({
          name: 'clock-set-back',
          about: 'after the system clock is set back, no job starts until the clock catches up',
          switches: { renews: false },
          expect: ['unavailable'],
          scenario: {
            ...hanging,
            rate: 80,
            faults: [
              {
                nemesis: 'clock',
                options: { target: 'all', mode: 'jump', offsetMs: 3000, direction: 'backwards' },
                first: within(1500, 2500),
                lasts: within(3000, 4000),
              },
            ],
            checkers: [okShare({ least: 0.9 }), crashes()],
          },
          documentation: {
            isBroken: false,
            quote: 'The README makes no promise about changes of the system clock',
            source: readmeOf(version, 'constructor'),
          },
        }),
      ],
      controls: [bulkheadControl],
    }),
  ],
});
