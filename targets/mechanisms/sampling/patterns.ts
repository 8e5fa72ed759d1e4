/** The `sampling` target and its pattern: samples that are not representative. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { masking } from '#checkers/availability/masking';
import { keepsTimeout } from '#checkers/traffic/keeps-timeout';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import type { Completion, Invocation, Json } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/sampling/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { askOnce, callCompletion, callRequest, listIn } from '../parts/clients.ts';
import { within } from '../parts/scenario.ts';
import { counts } from './checkers/counts.ts';
import { estimate } from './checkers/estimate.ts';
import { sampleSize } from './checkers/sample-size.ts';
import { selection, uniformity } from './checkers/selection.ts';
import { accuracy } from './patterns/accuracy.ts';
import { otherRate, wrongEstimate } from './patterns/bias.ts';
import { reference, samplingNode } from './sampling.ts';
import { events } from './workloads/events.ts';

const scenario: Scenario = {
  workload: 'events',
  concurrency: 40,
  rate: 400,
  duration: seconds(7),
  settle: milliseconds(300),
  observeEvery: milliseconds(500),
  leastSuccess: 0.1,
  // No fault is needed, because the events themselves are skewed.
  faults: [],
  checkers: [estimate(), sampleSize(), keepsTimeout('timeoutMs'), crashes()],
};

const exact = [counts(), selection(), uniformity()];
const audited: Scenario = { ...scenario, checkers: [...scenario.checkers, ...exact] };

/** The same number of events at half the rate, because in-flight events widen the bounds on the true value. */
const inDocker: Partial<Scenario> = { rate: 200, duration: seconds(14) };

const flaw = (name: string, about: string, switches: Readonly<Record<string, string | boolean>>) =>
  defineFlaw({ name, about, switches, expect: ['biased-sample'], scenario, inDocker, signal: wrongEstimate });

const biasedSample = definePattern({
  ...cards.biasedSample,
  resolution: otherRate,
  claims: [accuracy],
  worlds: ['sim', 'docker'],
  flaws: [
    flaw('modulo', 'every fifth ID is kept, but IDs correlate with errors', { method: 'modulo' }),
    flaw('first-come', 'only the first events are kept, but the error rate rises later', { method: 'first' }),
    flaw('survivors', 'errors are not sampled (survivorship bias)', { keepsErrors: false }),
    flaw('unweighted', "all nodes' samples have equal weight, regardless of their traffic", { isWeighted: false }),
  ],
  controls: [
    {
      name: 'hash',
      about: 'events are sampled by a hash of their ID, so that all nodes keep the same traces',
      scenario: { ...audited, settings: { method: 'hash', oneOf: 3 } },
    },
    {
      name: 'long-stream',
      about:
        'the busiest node sees 10 or 20 times as many events as its sample holds, and old ones must still be represented',
      scenario: { ...audited, duration: seconds(17), varied: { settings: { size: [400, 200] } } },
    },
    {
      name: 'dead-sampler',
      about: 'a node is down for a while, and no estimate may be made without its sample',
      scenario: { ...audited, faults: [{ nemesis: 'kill', first: within(4500, 5000), lasts: within(1200, 1500) }] },
    },
    {
      name: 'many-small-samples',
      about:
        'an operator keeps changing the sample size while messages are lost, and each new sample must be exact and unbiased',
      scenario: {
        ...scenario,
        workloadOptions: { readShare: 0.2 },
        duration: seconds(6),
        settings: { size: 8 },
        faults: [
          {
            nemesis: 'operator',
            options: { command: { change: { size: 12 } } },
            first: within(400, 500),
            lasts: within(200, 400),
            gap: within(200, 400),
          },
          { nemesis: 'loss', options: { target: 'all', share: 0.15 }, first: within(100, 200), lasts: seconds(6) },
          { nemesis: 'duplicate', options: { target: 'all', share: 0.3 }, first: within(100, 200), lasts: seconds(6) },
        ],
        checkers: [...exact, onlyAsPlanned(unlessTooBusy(masking(0.98))), crashes()],
      },
      // TCP hides a lost packet behind a retransmission, which delays the later messages too.
      inDocker: { rate: 100, checkers: [counts(), crashes()] },
    },
  ],
});

function completion(body: Json, { action }: Invocation): Completion {
  const completed = callCompletion(body);
  if (completed.type === 'ok' && action !== 'observe') listIn(body, action === 'sample' ? 'ids' : 'parts');
  return completed;
}

export const sampling = defineTarget({
  name: 'sampling',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P17',
  worlds: ['sim', 'docker'],
  roles: () => ({ s1: 'sampler', s2: 'sampler', s3: 'sampler' }),
  defaultNodes: 3,
  reference,
  node: samplingNode,
  clients: { events: askOnce({ request: callRequest, completion }) },
  workloads: [events],
  checkers: { estimate, 'sample-size': sampleSize },
  patterns: [biasedSample],
});
