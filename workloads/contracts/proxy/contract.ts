/** The contract of mechanism M12. */
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { nameOf, stubsOf } from '../parts/dependency/dependency.ts';
import { requireLongerTimeout } from '../parts/dependency/forwarding.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { model } from './model.ts';
import { type Promises, type ProxyOptions, promises } from './options.ts';
import { recover } from './recovery.ts';
import { healthFlapping } from './scenarios/health-flapping.ts';
import { overloadCascade } from './scenarios/overload-cascade.ts';
import { routingRules } from './scenarios/routing-rules.ts';

/**
 * A load balancer in front of a group of stubs. It may have active health checks, passive ones, both or none.
 *
 * Always checked: after backends have failed or hung, calls reach them again within `recovery`. A stub always accepts connections, so
 * a check that only connects cannot be tested. Calls go to the first node. If each of its workers counts for itself, run one worker.
 *
 * @example
 * proxy({
 *   backends: 'web',
 *   recovery: '2s',
 *   checkPath: '/health',
 *   checkInterval: '500ms',
 *   fall: 3,
 *   rise: 2,
 *   client: { call: ({ key, get }) => get(`/items/${key}`) },
 * });
 */
export const proxy = (options: WithProgram<WithOptionalClient<ProxyOptions>>): Contract =>
  contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'proxy',
  module: { dependencies: ({ backends }) => [backends] },
  promises,
  operations: { call: {} },
  timeout: ({ deadline = 0 }) => seconds(3) + deadline,
  validate,
  model,
  candidates: () => [{ promise: 'retriesElsewhere', value: true }],
  recover,
  patterns: [
    {
      ...cards.healthFlapping,
      symptoms: ['health-flapping', 'dead-backend', 'slow-recovery'],
      scenarios: healthFlapping,
    },
    {
      ...cards.overloadCascade,
      symptoms: ['overloaded-backend', 'late-answer', 'goodput-collapse', 'too-many-attempts', 'slow-recovery'],
      scenarios: overloadCascade,
    },
    { ...cards.handshakes, notCheckable: 'the cost of handshakes cannot be told from a busy host' },
    { ...cards.bottleneck, notCheckable: 'the proxy, its clients and its backends share the cores of one host' },
    { ...cards.routingRules, symptoms: ['unbalanced-load', 'lost-affinity'], scenarios: routingRules },
    generated,
  ],
  skeleton: {
    fields: `stubs: { web: { as: 'backend', replicas: 3, port: 8001 } }, // web-1:8001, web-2:8002 and web-3:8003
implements: proxy({
  backends: 'web',
  recovery: '2s', // until a backend that works again gets calls
  weights: [1, 1, 1], // 0 for a standby
  // retriesElsewhere: true, maxAttempts: 2,
  // sticky: true, // if a consistent hash of the key selects the backend
  // checkPath: '/health', checkInterval: '500ms', fall: 3, rise: 2, // active checks
  // maxFails: 3, ejectFor: '1s', // passive checks
  // maxRequests: 10, deadline: '2s',
  client: {
    call: ({ key, get }) => get(\`/items/\${key}\`),
  },
}),`,
  },
};

const active = ['checkPath', 'checkInterval', 'fall', 'rise'] as const;
const passive = ['maxFails', 'ejectFor'] as const;

function validate({ promises: made, service, timeout }: Given<Promises>): void {
  requireLongerTimeout(timeout, 'deadline', made.deadline);
  const { length: size } = stubsOf(service, 'backends', made.backends);
  if (size < 2 || made.backends.route !== undefined) {
    throw mistake(
      `\`backends\` is \`${nameOf(made.backends)}\`, which is not a group of stubs.`,
      "Name a stub with at least two `replicas`, such as `web: { as: 'backend', replicas: 3, port: 8001 }`.",
    );
  }
  if (made.weights !== undefined && made.weights.length !== size)
    throw mistake(`\`proxy\` has ${made.weights.length} \`weights\` for ${size} backends.`, 'Give one for each.');
  for (const [needed, extras] of [
    [active, ['checkTimeout', 'failsOpen']],
    [passive, []],
  ] as const) {
    const given = [...needed, ...extras].find((name) => made[name]);
    const missing = needed.find((name) => made[name] === undefined);
    if (given && missing)
      throw mistake(
        `\`proxy\` needs the promise \`${missing}\`, because it has \`${given}\`.`,
        `Give all of ${needed.join(', ')}.`,
      );
  }
}
