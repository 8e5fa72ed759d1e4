/** Template 2 of the specification, and the setting that each of its lines maps to. */

import type { Json } from '../../../harness/core/model/types.ts';
import { field } from '../../mechanisms/parts/fields.ts';
import { amountOf, oneOf, settingsOfTemplate } from '../parts/template.ts';

export const template = `components:
  - mechanism: Cache
    config:
      levels:
        - l1: browser, ttl: 60s
        - l2: cdn, ttl: 300s
        - l3: redis, ttl: 3600s
  - mechanism: Circuit Breaker
    config:
      threshold: 50%
      timeout: 30s
      half_open_requests: 3
  - mechanism: Rate Limiting
    config:
      algorithm: token_bucket
      rate: 1000/s
      burst: 2000
`;

/** The template is not valid YAML as written: two keys on one line need braces. */
const corrected = template.replace(/- (l\d: .*)/g, '- {$1}');

/** The TTL settings of the `cache` tiers, from the client inwards. */
const lifetimes = ['browserMs', 'edgeMs', 'ttlMs'];

export const asCorrected = settingsOfTemplate(corrected, {
  Cache: {
    levels: (levels) =>
      Object.assign(
        {},
        ...lifetimes.map((setting, level) =>
          amountOf(setting)(field((levels as readonly Json[])[level] ?? null, 'ttl')),
        ),
      ),
  },
  'Circuit Breaker': {
    threshold: amountOf('failureRateThreshold'),
    timeout: amountOf('resetMs'),
    half_open_requests: amountOf('trialCalls'),
  },
  'Rate Limiting': {
    algorithm: oneOf({ token_bucket: { algorithm: 'token-bucket' } }),
    rate: amountOf('rate'),
    burst: amountOf('burst'),
  },
});
