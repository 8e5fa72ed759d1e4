/** What libraries of circuit breakers for the JVM have in common: a small service that calls two back-ends through them. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { FailurePattern, System } from '../../../harness/core/model/target.ts';
import type { History, JsonObject, Operation } from '../../../harness/core/model/types.ts';
import { Refusal } from './actions.ts';
import { fewErrors } from './answers.ts';
import { beforeBackends, callerAndBackends } from './backend.ts';
import { realSystem, weakness } from './define.ts';
import { httpClient, request, servicePort } from './http.ts';
import { java, jvmImage } from './jvm.ts';
import { lightLoad, underMixedFaults } from './scenarios.ts';
import { optionLines, script } from './shell.ts';

const sourceAround = (imports: string, members: string): string => String.raw`${imports}
import java.net.*;
import java.util.concurrent.Callable;

public class Main {
  static class CallersMistake extends Exception {}

  public static void main(String[] backends) throws Exception {
    // Classes are loaded before the first call counts.
    guarded("warm-up", () -> "ok");
    for (var backend : backends) call(backend, "ready");
    Http.serve(words -> switch (words[0]) {
      case "call" -> "\"" + guarded(words[1], () -> call(words[1], words[2])) + "\"";
      case "open" -> java.util.Arrays.stream(backends).filter(Main::isOpen).count();
      default -> true;
    });
  }

  static String call(String backend, String route) throws Exception {
    var connection = (HttpURLConnection) new URL("http://" + backend + ":${servicePort}/" + route).openConnection();
    connection.setRequestMethod("POST");
    connection.setConnectTimeout(1000);
    connection.setReadTimeout(Integer.getInteger("timeoutMs"));
    int status = connection.getResponseCode();
    var text = new String((status == 200 ? connection.getInputStream() : connection.getErrorStream()).readAllBytes());
    if (status == 400) throw new CallersMistake();
    if (status != 200) throw new Exception(text);
    return "ok";
  }
${members}
}`;

/**
 * @param members in Java: `guarded(backend, call)`, which returns "ok" or why it made no call, and `isOpen(backend)`. The variant's
 *   settings are system properties.
 */
export const guardSystem = (name: string, jars: readonly string[], imports: string, members: string): System => ({
  ...beforeBackends(jvmImage(name, { jars, source: sourceAround(imports, members) }), (backends, variant) => {
    const properties = optionLines({ ...variant, 'sun.net.http.retryPost': false }, '=').replace(/^|\n/g, ' -D');
    return script(`exec ${java(name)}${properties} Main ${backends.join(' ')}`);
  }),
  async assemble({ n1 = '' }) {
    // A cold JVM would answer its first second of calls all at once.
    for (let round = 0; round < 20; round++) await Promise.all(Array.from({ length: 6 }, () => request(n1, '/open')));
    return 'the service has reached each back-end, and is warmed up';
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

/** Faults hit `n2`. A few calls may be rejected where the machine stalls, and all that waited come at once. */
export const otherBackendServed = fewErrors({
  anomaly: 'cascading-failure',
  error: rejected,
  atMost: 0.2,
  what: 'calls to the healthy back-end',
  among: callsWith('to', 'n3'),
});

/** The patterns that every circuit breaker has. */
export const guardPatterns = (
  name: string,
  card: { readonly section: string; readonly prevention: string },
): readonly FailurePattern[] => [
  weakness(`${name}/false-trip`, {
    ...card,
    title: 'Mistakes of callers open the breaker',
    symptoms: 'Good calls to a healthy service are rejected',
    causes: 'Every exception counts as a failure, also that of a 400',
    scenario: {
      ...guardedCalls,
      nodes: 2,
      workloadOptions: { badShare: 0.7 },
      leastSuccess: 0,
      checkers: [
        fewErrors({
          anomaly: 'false-trip',
          error: /^open$/,
          atMost: 0,
          what: 'good calls',
          among: callsWith('kind', 'good'),
        }),
      ],
    },
    expect: ['false-trip'],
    flaws: { 'counts-400': { about: 'a 400 counts against the service', switches: { ignoresMistakes: false } } },
  }),
  underMixedFaults(name, {
    promise: 'one back-end is served while the other fails, and both are in the end',
    workload: 'calls',
    target: 'n2',
    lasts: 2,
    duration: seconds(24),
    settle: 0,
    settings: { timeoutMs: 1000, window: 20 },
    checkers: [
      otherBackendServed,
      fewErrors({
        anomaly: 'stuck-open',
        error: rejected,
        atMost: 0.9,
        what: 'of the last calls to the other one',
        among: (history) => callsWith('to', 'n2')(history).slice(-60),
      }),
    ],
  }),
];
