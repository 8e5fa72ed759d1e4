/** Sampling as a target, and its pattern: samples that do not speak for all. */

import { crashes } from '../../../checkers/availability/crashes.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Scenario } from '../../../harness/core/model/target.ts';
import { callClient } from '../parts/clients.ts';
import { within } from '../parts/scenario.ts';
import { estimate } from './checkers/estimate.ts';
import { sampleSize } from './checkers/sample-size.ts';
import { accuracy } from './patterns/accuracy.ts';
import { otherRate, wrongEstimate } from './patterns/document.ts';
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
  // None is needed: the events themselves are uneven.
  faults: [],
  checkers: [estimate(), sampleSize(), crashes()],
};

/** As many events at half the pace: those that are under way make the truth uncertain. */
const inDocker: Partial<Scenario> = { rate: 200, duration: seconds(14) };

const flaw = (name: string, about: string, switches: Readonly<Record<string, string | boolean>>) =>
  defineFlaw({ name, about, switches, expect: ['biased-sample'], scenario, inDocker, signal: wrongEstimate });

const biasedSample = definePattern({
  id: 'sampling/biased-sample',
  title: 'Biased samples',
  card: {
    section: 'M17: Sampling (P17), Specification',
    symptoms: 'Failure Mode: Biased samples',
    prevention: 'Requires: SamplingRate, StatisticalValidity',
    resolution: 'Recovery: Adjust rate',
  },
  resolution: otherRate,
  claims: [accuracy],
  worlds: ['sim', 'docker'],
  flaws: [
    flaw('modulo', 'every fifth id is kept, and ids go along with what is measured', { method: 'modulo' }),
    flaw('first-come', 'the first events are kept, and things get worse later', { method: 'first' }),
    flaw('survivors', 'errors are not sampled, since they end early', { keepsErrors: false }),
    flaw('unweighted', 'the samples of all nodes count alike, whatever they stand for', { isWeighted: false }),
  ],
  controls: [
    {
      name: 'hash',
      about: 'events are kept by a hash of their id, so that all nodes keep the same traces',
      scenario: { ...scenario, settings: { method: 'hash' } },
    },
    {
      name: 'dead-sampler',
      about: 'a node is dead for a while: nobody estimates without its sample',
      scenario: { ...scenario, faults: [{ nemesis: 'kill', first: within(4500, 5000), lasts: within(1200, 1500) }] },
    },
  ],
});

export const sampling = defineTarget({
  name: 'sampling',
  kind: 'mechanism',
  label: 'P17',
  worlds: ['sim', 'docker'],
  roles: () => ({ s1: 'sampler', s2: 'sampler', s3: 'sampler' }),
  defaultNodes: 3,
  reference,
  node: samplingNode,
  clients: { events: callClient },
  workloads: [events],
  checkers: { estimate, 'sample-size': sampleSize },
  patterns: [biasedSample],
});
