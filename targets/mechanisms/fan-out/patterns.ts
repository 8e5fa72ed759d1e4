/** The `fan-out` target and its failure pattern: partial results that are reported as complete. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { deadline } from '#checkers/traffic/deadline';
import { keepsTimeout } from '#checkers/traffic/keeps-timeout';
import { seconds } from '#harness/core/model/define';
import type { Control, Scenario } from '#harness/core/model/target';
import type { Completion, Invocation, Json, NodeId, Operation } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/fan-out/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { workInMetric } from '../parts/background-work.ts';
import { askOnce, listIn } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { degradedRepeatedly, patienceFor } from '../parts/slow-motion.ts';
import { aggregate } from './checkers/aggregate.ts';
import { dispatch } from './checkers/dispatch.ts';
import { patience } from './checkers/patience.ts';
import { fanOutNode, reference } from './fan-out.ts';
import { queries } from './workloads/queries.ts';

const isComplete = ({ completion }: Operation): boolean =>
  completion.type === 'ok' && field(completion.output, 'complete') === true;

const always = [crashes(), patience(), keepsTimeout('deadlineMs')];

/** A partial result is an `ok`, so the recovery check would accept one. */
const recovers = served({ isWell: isComplete });

/** One slow worker and one dead worker. */
const scenario: Scenario = {
  ...usual,
  workload: 'queries',
  concurrency: 20,
  rate: 40,
  faults: [
    { ...often('dependency', { role: 'worker', target: 'random', latencyMs: 130 }), lasts: within(500, 1200) },
    often('kill', { role: 'worker' }),
  ],
  checkers: [...always, recovers],
};

const meetsDeadline = unlessTooBusy(deadline({ withinMs: reference.deadlineMs }), 100);

const controls: readonly Control[] = [
  {
    name: 'all-well',
    about: 'without faults, every result is complete on the first attempt',
    scenario: {
      ...scenario,
      rate: 20,
      duration: seconds(3),
      faults: [],
      checkers: [...always, served({ isWell: isComplete, medianMs: 40, recoveryMs: 200 })],
    },
  },
  {
    name: 'one-worker-less',
    about: "the other workers take over a dead worker's tasks, so every result is complete",
    scenario: {
      ...scenario,
      rate: 20,
      duration: seconds(3),
      faults: [{ nemesis: 'kill', options: { role: 'worker' }, first: within(100, 200), lasts: seconds(3) }],
      checkers: [
        ...always,
        served({ isWell: isComplete, medianMs: 2 * reference.patienceMs, recoveryMs: 200, despite: ['kill'] }),
      ],
    },
  },
  {
    name: 'one-worker-left',
    about: 'all workers but one are dead, and retries must reach that one before the deadline',
    scenario: {
      ...scenario,
      rate: 8,
      duration: seconds(3),
      faults: [{ nemesis: 'kill', options: { role: 'worker', count: 3 }, first: within(100, 200), lasts: seconds(3) }],
      // Enough time for a second round, in case a task waits behind those of other queries.
      settings: { patienceMs: 50 },
      checkers: [...always, served({ isWell: isComplete, recoveryMs: 200, despite: ['kill'] })],
    },
  },
  {
    name: 'workers-fail',
    about: 'most or all tasks fail on every worker, and the result still arrives on time and lists the missing tasks',
    scenario: {
      ...scenario,
      rate: 20,
      duration: seconds(5),
      faults: [
        {
          mix: [0.8, 1].map((failureRate) => [
            1,
            {
              nemesis: 'dependency',
              options: { role: 'worker', failureRate },
              first: within(800, 1000),
              lasts: within(1200, 1500),
            },
          ]),
        },
      ],
      checkers: [...always, meetsDeadline, recovers],
    },
  },
];

const partialResults = definePattern({
  ...cards.partialResults,
  worlds: ['sim', 'docker'],
  controls,
  flaws: [
    defineFlaw({
      name: 'calls-it-whole',
      about: 'the partial result at the deadline is reported as complete',
      switches: { tellsWhatIsMissing: false, retries: false },
      expect: ['wrong-aggregate'],
      scenario,
    }),
    defineFlaw({
      name: 'counts-twice',
      about: 'a task that two workers complete is counted twice',
      switches: { countsOnce: false },
      expect: ['wrong-aggregate'],
      scenario,
    }),
    defineFlaw({
      name: 'waits-for-all',
      about: 'there are no retries and no deadline, so one slow worker delays every query',
      switches: { keepsDeadline: false, retries: false },
      expect: ['late-answer'],
      scenario: {
        ...scenario,
        faults: [
          { ...often('dependency', { role: 'worker', target: 'random', latencyMs: 900 }), lasts: within(500, 1200) },
        ],
        checkers: [...always, meetsDeadline],
      },
    }),
  ],
});

const taskDispatch = definePattern({
  ...cards.dispatch,
  worlds: ['sim'],
  controls: [
    {
      name: 'unreliable-workers',
      about: "workers fail, are slow or hang, and every query is checked against the workers' request logs",
      scenario: {
        ...scenario,
        workloadOptions: { boundaryShare: 0 },
        rate: 0.5,
        duration: seconds(80),
        settle: seconds(15),
        observeEvery: seconds(10),
        settings: { logsRequests: true, taskMs: 50, patienceMs: 3000, deadlineMs: 14_000 },
        faults: ['w1', 'w2', 'random', 'majority'].map((target) =>
          degradedRepeatedly(
            { role: 'worker', target },
            [{ failureRate: 0.7 }, { failureRate: 1 }, { latencyMs: 700 }, { latencyMs: 4000 }],
            {
              pause: within(2000, 15_000),
              lasts: within(8000, 20_000),
            },
          ),
        ),
        checkers: [...always, dispatch],
      },
    },
  ],
});

function completion(body: Json, { action }: Invocation): Completion {
  listIn(body, action === 'query' ? 'missing' : 'log');
  return { type: 'ok', output: body };
}

export const fanOut = defineTarget({
  name: 'fan-out',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P4',
  worlds: ['sim', 'docker'],
  /** Two coordinators, and workers on the remaining nodes: `c1 c2 w1 w2 …`. */
  roles(count) {
    const roles: Record<NodeId, string> = { c1: 'coordinator', c2: 'coordinator' };
    for (let index = 1; index <= Math.max(2, count - 2); index++) roles[`w${index}`] = 'worker';
    return roles;
  },
  defaultNodes: 6,
  clientRole: 'coordinator',
  reference,
  node: fanOutNode,
  backgroundWork: [workInMetric('traffic to the worker', 'fan_out_worker_served_total')],
  clients: {
    queries: (connection, settings) => askOnce({ completion, ...patienceFor(settings) })(connection, settings),
  },
  workloads: [queries],
  checkers: { aggregate, patience },
  patterns: [partialResults, taskDispatch],
});
