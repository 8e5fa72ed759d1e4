/** Explains why a step cannot be tested. If a store or a read has changed, the step writes, whatever its calls look like. */

import { isOpaque, isWrite } from '#harness/core/calls/effects';
import { isControl } from '#harness/core/calls/transactions';
import { linkOf } from '../calls/traffic.ts';
import { factsOf } from '../check/facts.ts';
import { isVisible, unevenIn, valuesIn, varyingIn } from '../check/rules.ts';
import type { FlowRunner } from '../execute/flows.ts';
import type { Execution, StepProfile } from '../model.ts';

/** @param runs the step's runs without faults */
export function whyUntestable(
  { executor, observer }: FlowRunner,
  profile: StepProfile,
  runs: readonly Execution[],
): string | undefined {
  const { step, calls, tables, operation } = profile;
  const writes = operation.completion.notes?.writes;
  if (writes !== undefined)
    return `\`${step}\` sends ${writes} requests that may write, so it cannot be atomic: make each a step`;
  const shown = runs
    .flatMap((run) => [...factsOf(run).values()])
    .filter((fact) => fact.aspect !== 'answer' && new Set(valuesIn(runs, fact)).size === 1)
    .find(isVisible);
  if (calls.some(isWrite)) {
    // Keys that expire, such as sessions, are not observed, but a read may show them.
    const isShown = shown !== undefined && calls.filter(isWrite).every(({ protocol }) => protocol === 'redis');
    if (tables.size > 0 || isShown) return undefined;
    const gaps = observer.gaps().length === 0 ? '' : ` Not observed: ${observer.gaps().join(', ')}.`;
    return `the effect of \`${step}\` could not be learned: it changed no observed row, no Redis key without an expiry, and nothing at a stub.${gaps} Test it with an invariant`;
  }
  const changed = tables.size > 0 ? `\`${[...tables].join('`, `')}\`` : shown && `the answer of \`${shown.subject}\``;
  const start = changed
    ? `\`${step}\` changes ${changed}, but no call of it was seen to write`
    : `no call of \`${step}\` was seen to write`;
  const opaque = executor.answeredSince(operation.calledAt).find(isOpaque);
  if (opaque?.protocol === 'tls')
    return `${start}: ${linkOf(opaque)} uses TLS, so its calls look like the background traffic. Turn off TLS there for the test`;
  if (opaque !== undefined)
    return `${start}: the protocol of ${linkOf(opaque)} is unknown, so its calls look like the background traffic. Test it with an invariant`;
  if (tables.size > 0) {
    const reads = [...new Set(calls.filter((call) => !isControl(call)).map(({ label }) => `\`${label}\``))].join(
      ' or ',
    );
    return `${start}: ${reads ? `a database function in ${reads} may do it. Test it with an invariant and \`pitchpole crash\`` : 'its calls look like the background traffic. Turn that off for the test'}`;
  }
  const embedded =
    'in memory, in a file or in an embedded database such as SQLite, where no call can be held. Use a database in a container of its own, or an invariant';
  if (changed || observer.observed.size === 0) return `${start}: its data may be ${embedded}`;
  return `\`${step}\` makes no call that writes, and changed no store and no read: if it only reads, add it with \`read\``;
}

/** Its points are still tried, but they cannot prove much if nothing that the step changes is the same in two runs. */
export function whyIncomparable(step: string, runs: readonly Execution[]): string | undefined {
  const [field] = unevenIn(varyingIn(runs));
  const hasSteadyEffect = runs
    .flatMap((run) => [...factsOf(run).values()])
    .some((fact) => fact.source !== 'client' && new Set(valuesIn(runs, fact)).size === 1);
  if (field === undefined || hasSteadyEffect) return undefined;
  return `\`${step}\` changes \`${field}\` by another amount in each run, so a lost update would not show: let the flow create its own row, or test it with an invariant`;
}
