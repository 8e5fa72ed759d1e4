/** p-retry (https://github.com/sindresorhus/p-retry). */
import { defineTarget } from '../catalogue/define.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { reference, retryingGuard, retryPattern } from './shared/retries.ts';
import { readmeOf } from './shared/sources.ts';

interface PRetry {
  default(attempt: () => Promise<void>, options: { readonly [name: string]: unknown }): Promise<void>;
}

const library: Package = { name: 'p-retry', majors: [9, 7] };
const version = 'p-retry 7.1.1';

export const pRetry = defineTarget({
  ...callers,
  name: 'p-retry',
  install: installOf(library),
  reference,
  node: guarded((environment, variant) => {
    const loaded = load<PRetry>(library, environment);
    return retryingGuard(environment, variant, (attempt, mayRetry, settings) =>
      loaded.default(attempt, {
        retries: settings.retries,
        minTimeout: settings.firstPauseMs,
        maxTimeout: settings.longestPauseMs,
        maxRetryTime: settings.mostMs,
        randomize: true,
        shouldRetry: mayRetry,
      }),
    );
  }),
  patterns: [
    retryPattern('p-retry', version, {
      isBroken: false,
      quote:
        '`maxRetryTime` is loosely described as a time limit for the operation, with no promise to interrupt an attempt',
      source: `${readmeOf(version, 'maxretrytime')}; the README of 9.0.0 says that attempts are not interrupted`,
    }),
  ],
});
