/** async-retry (https://github.com/vercel/async-retry), which wraps node-retry (https://github.com/tim-kos/node-retry). */
import { defineTarget } from '../../harness/core/model/define.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { reference, retryingGuard, retryPattern } from './shared/retries.ts';

type AsyncRetry = (
  attempt: (bail: (error: unknown) => void) => Promise<void>,
  options: { readonly [name: string]: unknown },
) => Promise<void>;

const library: Package = { name: 'async-retry', major: 1 };
const version = 'async-retry 1.3.3';

export const asyncRetry = defineTarget({
  ...callers,
  name: 'async-retry',
  install: installOf(library),
  reference,
  node: guarded((environment, variant) => {
    const retry = load<AsyncRetry>(library, environment);
    return retryingGuard(environment, variant, (attempt, mayRetry, settings) =>
      retry(
        (bail) =>
          attempt().catch((error: unknown) => {
            if (mayRetry()) throw error;
            bail(error);
          }),
        {
          retries: settings.retries,
          minTimeout: settings.firstPauseMs,
          maxTimeout: settings.longestPauseMs,
          maxRetryTime: settings.mostMs,
        },
      ),
    );
  }),
  patterns: [
    retryPattern('async-retry', version, 'Retrying made simple, easy, and async.', {
      isBroken: true,
      quote: '`maxRetryTime`: The maximum time (in milliseconds) that the retried operation is allowed to run.',
      source: 'retry 0.13.1, README, to which async-retry refers for its options',
    }),
  ],
});
