/** Situations in which retries may multiply the load. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import { nameOf, requestsTo } from '../parts/dependency.ts';
import { breakerOf, failures, scenario } from '../parts/guarded/scenario.ts';
import { successesToEarn } from './model.ts';
import type { Promises } from './options.ts';

const eachFailure = scenario<Promises>({
  name: 'each-failure',
  about:
    'One call at a time meets HTTP 503, a closed connection, HTTP 429, HTTP 400 and a dependency that never answers.',
  duration: ({ timeout, service }) => timeout + 5 * (breakerOf(service)?.resetTimeout ?? 0),
  shows: ['attempts', 'deadline'],
  async steps({ call, during, recover, sleep, soFar, inAnyOrder, giveUp }, { promises }) {
    const { dependency, attempts, idempotent, backoff = 0 } = promises;
    const counts = new Map<string, number>();
    await recover(successesToEarn(promises));
    for (const [kind, failure] of inAnyOrder(Object.entries(failures))) {
      // `times` ends a loop that has no limit.
      await during({ ...failure, times: attempts + 100 }, async () => {
        const { calledAt, returnedAt, requests } = await call();
        // An inner layer may still be retrying.
        if (requests.length > 1 || requests[0]?.endedAt === undefined)
          await sleep(milliseconds(200) + 2 * backoff + Math.min(seconds(2), returnedAt - calledAt));
        counts.set(kind, requestsTo(soFar(), dependency, calledAt).length);
      });
      if (counts.get(kind) === 0) giveUp(`the call that was to meet '${kind}' did not reach ${nameOf(dependency)}`);
      await recover(successesToEarn(promises));
    }
    if (attempts > 1 && Math.max(...counts.values()) === 1)
      giveUp('no failure was retried: check that the retries apply to this request and its method');
    if (idempotent && requestsTo(soFar(), dependency).every(({ key }) => key === undefined))
      giveUp('no request had an idempotency key: the service sends none, or the stub lacks `idempotencyKey`');
    return `the attempts of one call were ${[...counts].map(([kind, count]) => `${count} for ${kind}`).join(', ')}`;
  },
});

const callsAtOnce = 12;
const volleysOf = ({ budget }: Promises): number => 2 + Math.ceil((3 * (budget?.burst ?? 0)) / callsAtOnce);

const longOutage = scenario<Promises>({
  name: 'long-outage',
  about: 'The dependency fails every request while many calls arrive together.',
  duration: ({ promises }) => volleysOf(promises) * (promises.deadline ?? seconds(1)),
  shows: ['attempts', 'budget'],
  async steps({ volley, during, now, soFar, vary, giveUp }, { promises }) {
    const atOnce = callsAtOnce + vary(0, 2, 4);
    const [since, calls] = [now(), (volleysOf(promises) + vary(0, 1)) * atOnce];
    await during(
      { ...failures[promises.retriesOn?.[0] ?? '5xx'], times: calls * (promises.attempts + 10) },
      async () => {
        for (let sent = 0; sent < calls; sent += atOnce) await volley(atOnce);
      },
    );
    const { length } = requestsTo(soFar(), promises.dependency, since);
    if (length === 0) giveUp('no call reached the dependency');
    return `${calls} calls sent ${length} requests during the outage`;
  },
});

export const scenarios = [eachFailure, longOutage];
