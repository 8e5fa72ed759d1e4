/** Fan-out as a target, and its pattern: results in part that are taken for the whole. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { deadline } from '../../../checkers/traffic/deadline.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { Control, Scenario } from '../../../harness/core/model/target.ts';
import type { NodeId, Operation } from '../../../harness/core/model/types.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { aggregate } from './checkers/aggregate.ts';
import { fanOutNode, reference } from './fan-out.ts';
import { queries } from './workloads/queries.ts';

/** A worker that answers late, and one that is dead. */
const scenario: Scenario = {
  ...usual,
  workload: 'queries',
  concurrency: 20,
  rate: 40,
  faults: [
    { ...often('dependency', { role: 'worker', target: 'random', latencyMs: 130 }), lasts: within(500, 1200) },
    often('kill', { role: 'worker' }),
  ],
  checkers: [crashes()],
};

const inTime = unlessTooBusy(deadline({ withinMs: reference.deadlineMs }), 100);

const isWhole = ({ completion }: Operation): boolean =>
  completion.type === 'ok' && field(completion.output, 'complete') === true;

const controls: readonly Control[] = [
  {
    name: 'all-well',
    about: 'without a fault every answer is whole, at the first attempt',
    scenario: {
      ...scenario,
      rate: 20,
      duration: seconds(3),
      faults: [],
      checkers: [crashes(), served({ isWell: isWhole, medianMs: 40, recoveryMs: 200 })],
    },
  },
  {
    name: 'one-worker-less',
    about: 'others do the tasks of a dead worker, and every answer is whole',
    scenario: {
      ...scenario,
      rate: 20,
      duration: seconds(3),
      faults: [{ nemesis: 'kill', options: { role: 'worker' }, first: within(100, 200), lasts: seconds(3) }],
      checkers: [
        crashes(),
        served({ isWell: isWhole, medianMs: 2 * reference.patienceMs, recoveryMs: 200, despite: ['kill'] }),
      ],
    },
  },
  {
    name: 'workers-fail',
    about: 'most tasks fail wherever they are tried: the answer comes in time, and says what is missing',
    scenario: {
      ...scenario,
      rate: 20,
      duration: seconds(3),
      faults: [
        {
          nemesis: 'dependency',
          options: { role: 'worker', failureRate: 0.8 },
          first: within(800, 1000),
          lasts: within(1200, 1500),
        },
      ],
      checkers: [crashes(), inTime],
    },
  },
];

const partialResults = definePattern({
  id: 'fan-out/partial-results',
  title: 'Partial results',
  card: {
    section: 'M4: Fan-out/Fan-in (P4), Specification',
    symptoms: 'Failure Mode: Partial results',
    prevention: 'Requires: TaskPartitioning, ResultAggregation',
    resolution: 'Recovery: Retry failed workers',
  },
  worlds: ['sim', 'docker'],
  controls,
  flaws: [
    defineFlaw({
      name: 'calls-it-whole',
      about: 'what has come by the deadline is returned as if it were everything',
      switches: { tellsWhatIsMissing: false, retries: false },
      expect: ['wrong-aggregate'],
      scenario,
    }),
    defineFlaw({
      name: 'counts-twice',
      about: 'a task that two workers have done counts twice',
      switches: { countsOnce: false },
      expect: ['wrong-aggregate'],
      scenario,
    }),
    defineFlaw({
      name: 'waits-for-all',
      about: 'nobody else is asked, and there is no deadline: one slow worker holds every query up',
      switches: { keepsDeadline: false, retries: false },
      expect: ['late-answer'],
      scenario: {
        ...scenario,
        faults: [
          { ...often('dependency', { role: 'worker', target: 'random', latencyMs: 900 }), lasts: within(500, 1200) },
        ],
        checkers: [crashes(), inTime],
      },
    }),
  ],
});

export const fanOut = defineTarget({
  name: 'fan-out',
  kind: 'mechanism',
  label: 'P4',
  worlds: ['sim', 'docker'],
  /** Two coordinators, and the rest are workers: `c1 c2 w1 w2 …`. */
  roles(count) {
    const roles: Record<NodeId, string> = { c1: 'coordinator', c2: 'coordinator' };
    for (let index = 1; index <= Math.max(2, count - 2); index++) roles[`w${index}`] = 'worker';
    return roles;
  },
  defaultNodes: 6,
  clientRole: 'coordinator',
  reference,
  node: fanOutNode,
  clients: { queries: askOnce({ completion: (output) => ({ type: 'ok', output }) }) },
  workloads: [queries],
  checkers: { aggregate },
  patterns: [partialResults],
});
