/** Shared by the JVM circuit breaker libraries: a small service that calls two backends through the library. */
import { seconds } from '#harness/core/model/define';
import type { System } from '#harness/core/model/target';
import type { History, JsonObject, Operation } from '#harness/core/model/types';
import type { FailurePattern } from '../../catalogue/flaws.ts';
import { javaSource } from '../java-source.ts';
import { Refusal } from './actions.ts';
import { callerAndBackends, withBackends } from './backend.ts';
import { errorRateLimit } from './checkers.ts';
import { realSystem, weakness } from './define.ts';
import { httpClient, request, servicePort } from './http.ts';
import { java, jvmImage } from './jvm.ts';
import { lightLoad, underMixedFaults } from './scenarios.ts';
import { optionLines, script } from './shell.ts';

function serviceSource(guard: string): string {
  const [imports = '', ...members] = guard.trimStart().split('\n\n');
  return javaSource('parts/GuardService.java', { imports, members: members.join('\n\n'), servicePort });
}

/**
 * Runs `GuardService.java` in front of the backends. The variant's settings are passed as system properties.
 *
 * @param guardSource returns the library's imports, a blank line, and two Java methods: `isOpen(backend)`, and
 * `guarded(backend, call)`, which returns "ok" or the reason why it made no call
 */
export const guardSystem = (name: string, jars: readonly string[], guardSource: () => string): System => ({
  ...withBackends(jvmImage(name, { jars, source: () => serviceSource(guardSource()) }), (backends, variant) => {
    const properties = optionLines({ ...variant, 'sun.net.http.retryPost': false }, '=').replace(/^|\n/g, ' -D');
    return script(`exec ${java(name)}${properties} Main ${backends.join(' ')}`);
  }),
  async assemble({ n1 = '' }) {
    // Warm up: a cold JVM would answer its first second of calls in one burst.
    for (let round = 0; round < 20; round++) await Promise.all(Array.from({ length: 6 }, () => request(n1, '/open')));
    return 'the service reached every backend and is warmed up';
  },
  inspect: async (address) => ({ openBreakers: await request(address, '/open') }),
});

export const callClient = httpClient({
  async call({ address }, { input }) {
    const { to, kind } = input as JsonObject;
    const outcome = await request<string>(address, `/call/${to}/${kind === 'bad' ? 'bad' : 'work'}`, {
      timeoutMs: 5000,
    });
    if (outcome !== 'ok') throw new Refusal(outcome);
  },
});

export const guard = { ...realSystem, ...callerAndBackends, defaultNodes: 3, clients: { calls: callClient } } as const;
export const guardedCalls = { ...lightLoad, workload: 'calls' } as const;

const rejected = /^(open|full)$/;
const callsWith =
  (field: string, value: string) =>
  ({ operations }: History): readonly Operation[] =>
    operations.filter(({ input }) => (input as JsonObject)[field] === value);

/**
 * Faults target `n2`, so `n3` must stay available. A few rejections are tolerated, because the calls that queued up
 * during a host stall arrive in one burst.
 */
export const otherBackendAvailable = errorRateLimit({
  anomaly: 'cascading-failure',
  error: rejected,
  atMost: 0.2,
  what: 'calls to the healthy backend',
  select: callsWith('to', 'n3'),
});

/** The patterns shared by all circuit breakers. */
export const guardPatterns = (
  name: string,
  card: { readonly section: string; readonly prevention: string },
): readonly FailurePattern[] => [
  weakness(`${name}/false-trip`, {
    ...card,
    title: 'Client errors open the breaker',
    symptoms: `The ${name} breaker opens and rejects valid calls, although the dependency is healthy.`,
    causes:
      "The application reports 400 responses as ordinary exceptions, so one caller's bad requests count as failures of the dependency.",
    detection:
      "Break down the breaker's recorded failures by status code, and compare them with the dependency's 5xx rate.",
    scenario: {
      ...guardedCalls,
      nodes: 2,
      workloadOptions: { badShare: 0.7 },
      leastSuccess: 0,
      checkers: [
        errorRateLimit({
          anomaly: 'false-trip',
          error: /^open$/,
          atMost: 0,
          what: 'good calls',
          select: callsWith('kind', 'good'),
        }),
      ],
    },
    expect: ['false-trip'],
    flaws: {
      'counts-400': {
        about: 'a 400 response counts as a failure of the service',
        switches: { ignoresMistakes: false },
      },
    },
  }),
  underMixedFaults(name, {
    invariant: 'one backend stays available while the other fails, and both are available afterwards',
    detection:
      "Track rejections per backend. The healthy backend should see almost none, and the other one's breaker should close after the fault.",
    prevention: 'Give each backend its own breaker, and set a timeout on every call.',
    workload: 'calls',
    target: 'n2',
    faultSeconds: 2,
    duration: seconds(24),
    settle: 0,
    settings: { timeoutMs: 1000, window: 20 },
    checkers: [
      otherBackendAvailable,
      errorRateLimit({
        anomaly: 'stuck-open',
        error: rejected,
        atMost: 0.9,
        what: 'final calls to the recovered backend',
        select: (history) => callsWith('to', 'n2')(history).slice(-60),
      }),
    ],
  }),
];
