/** async-retry (https://github.com/vercel/async-retry), which wraps node-retry (https://github.com/tim-kos/node-retry). */
import { defineTarget } from '../catalogue/define.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { reference, retryingGuard, retryPattern } from './shared/retries.ts';
import { readmeOf } from './shared/sources.ts';

type AsyncRetry = (
  attempt: (bail: (error: unknown) => void) => Promise<void>,
  options: { readonly [name: string]: unknown },
) => Promise<void>;

const library: Package = { name: 'async-retry', majors: [1] };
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
    retryPattern('async-retry', version, {
      isBroken: false,
      quote:
        'async-retry does not mention `maxRetryTime`. The `retry` package, which receives its options, loosely describes it as a time limit for the operation, with no promise to interrupt an attempt',
      source: readmeOf('retry 0.13.1', 'retryoperationoptions'),
    }),
  ],
});
