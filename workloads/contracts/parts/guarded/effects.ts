/** Compares the result of a call with what its requests did at the dependency. */
import { breaches, type Case } from '#checkers/lib/breaches';
import { counted } from '#harness/core/measure/format';
import { succeeded } from '#harness/core/measure/outcomes';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { Checker } from '#harness/core/model/verdict';
import type { Candidate, Given } from '../definition.ts';
import { type Dependency, nameOf } from '../dependency/dependency.ts';
import { isServerError } from '../dependency/statuses.ts';
import { callsOf, slackOf, wasAnswered, wentThrough } from './calls.ts';
import { hasAny } from './scenario.ts';

interface Promises {
  readonly dependency: Dependency;
  readonly reportsFailures?: boolean | undefined;
}

/** For a breaker or a bulkhead. A retry may repeat a request whose answer crossed its timeout, so it has `stops-at-success` instead. */
export const effectRules = ({ promises, service }: Given<Promises>): Checker[] =>
  hasAny(service, 'retry') ? [reportsFailures(promises)] : [reportsFailures(promises), takesEffectOnce(promises)];

export const withoutFallback: Candidate = { promise: 'reportsFailures', value: true, isUsual: true };

/** An HTTP client may have retries of its own, but is not expected to time out sooner than this. */
const shortestTimeout = milliseconds(250);

function repeats(later: StubExchange, first: StubExchange): boolean {
  const isSame = (['host', 'method', 'path', 'text'] as const).every((part) => later[part] === first[part]);
  const isDeduplicated = first.key !== undefined && later.key === first.key;
  return isSame && !isDeduplicated;
}

const takesEffectOnce = ({ dependency }: Promises): Checker =>
  breaches({
    name: 'one-effect',
    anomaly: 'double-effect',
    what: 'calls whose request was served',
    cases(history) {
      const calls = callsOf(history, dependency).filter(({ isKeyed }) => isKeyed);
      const needsOneRequest = calls.some(wentThrough);
      return calls.flatMap(({ index, calledAt, requests }): Case[] => {
        const [first, ...others] = requests.filter(wasServed);
        if (first?.endedAt === undefined) return [];
        const mayAlwaysReadTwice = first.method === 'GET' && !needsOneRequest;
        const second = others.find((other) => repeats(other, first));
        if (second === undefined || mayAlwaysReadTwice) return [{ at: first.endedAt, breach: undefined }];
        const answerTime = first.endedAt - first.startedAt + slackOf(history, calledAt, second.startedAt);
        if (answerTime >= shortestTimeout) return [];
        const breach = `Double effect: ${nameOf(dependency)} served the request of one call twice, although the service lists no \`retry\`.`;
        return [{ at: second.startedAt, operations: [index], breach }];
      });
    },
  });

/** A client error may be a result, as "not found" is. */
const hasFailed = ({ outcome }: StubExchange): boolean =>
  isServerError(outcome) || outcome === 'closed' || outcome === 'abandoned';

export const reportsFailures = (promises: Promises): Checker =>
  breaches({
    name: 'reportsFailures',
    anomaly: 'false-success',
    what: 'calls without a served request',
    cases(history) {
      const [firstFault] = history.faults;
      if (!promises.reportsFailures || firstFault === undefined) return [];
      // A service that is still starting may answer without its dependency.
      return callsOf(history, promises.dependency)
        .filter((call) => call.calledAt >= firstFault.from && (call.isKeyed || call.isAlone))
        .filter((call) => wasAnswered(call) && call.requests.every(hasFailed))
        .map((call): Case => {
          const { length } = call.requests;
          const effect = length === 0 ? 'without a request' : `after only ${counted(length, 'failed request')}`;
          const breach = `False success: a call succeeded ${effect} to ${nameOf(promises.dependency)} (\`reportsFailures\`: promised).`;
          return { at: call.returnedAt, operations: [call.index], breach: succeeded(call) ? breach : undefined };
        });
    },
  });
