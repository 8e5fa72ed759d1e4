/**
 * Observes a run's checkers, rules and invariants, to learn whether one of them threw and what kind of evidence detected a
 * mutant.
 *
 * A violation is client-visible if its checker still reports it after the nodes' internal state has been removed from the
 * history. This is measured instead of declared, because one checker may use both kinds of evidence, and because it has to
 * work for a user's checkers too.
 */
import { deathsOf } from '../../harness/core/measure/deaths.ts';
import { type History, type NoRecovery, noRecoveryNote, stallNote } from '../../harness/core/model/types.ts';
import type { Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { messageWithHint } from '../../harness/core/util/errors.ts';
import type { FullRunResult, RunConfig } from '../../harness/run/run.ts';
import type { Detection } from './results.ts';

export interface Failure {
  readonly detectedBy: Extract<Detection, 'client-checker' | 'white-box' | 'crash'>;
  readonly because: string;
}

export interface Checks {
  /** The options to run with. */
  readonly options: RunConfig;
  /** The first exception from a checker, rule or invariant. */
  error(): string | undefined;
  /** The anomalies that a passing run appears to have once internal state is removed. They say nothing about clients. */
  artifacts(history: History): string[];
  /** Classifies a failed run. */
  failureOf(result: FullRunResult, artifacts: readonly string[]): Failure;
}

export function observeChecks(options: RunConfig): Checks {
  const { target, scenario, registries } = options;
  const { rules } = scenario;
  const checkerOf = new Map<Verdict, Checker>();
  let error: string | undefined;

  const guarded = <T>(name: string, check: () => T): T => {
    try {
      return check();
    } catch (thrown) {
      error ??= `${name} threw: ${messageWithHint(thrown)}`;
      throw thrown;
    }
  };
  const observed = (checker: Checker): Checker => ({
    name: checker.name,
    check(history) {
      const verdict = guarded(`the checker \`${checker.name}\``, () => checker.check(history));
      checkerOf.set(verdict, checker);
      return verdict;
    },
  });
  const observedRules: typeof rules =
    rules &&
    ((variant, nodes) => {
      const rule = rules(variant, nodes);
      return (step) => guarded('a rule', () => rule(step));
    });
  const invariants = target.invariants?.();
  const observedInvariants: typeof invariants = invariants && {
    see: (node, state) => guarded('an invariant', () => invariants.see(node, state)),
  };
  const workload = registries.workloads[scenario.workload];
  const workloads: typeof registries.workloads =
    workload === undefined
      ? registries.workloads
      : { [scenario.workload]: { ...workload, checkers: (given) => workload.checkers(given).map(observed) } };

  return {
    options: {
      ...options,
      target: observedInvariants === undefined ? target : { ...target, invariants: () => observedInvariants },
      scenario: { ...scenario, checkers: scenario.checkers.map(observed), ...defined({ rules: observedRules }) },
      registries: { ...registries, workloads },
    },
    error: () => error,
    artifacts: (history) => [...checkerOf.values()].flatMap((checker) => visibleAnomalies(checker, history)),
    failureOf({ history, verdicts }, artifacts) {
      const failed = verdicts.filter(({ valid }) => valid === 'invalid');
      // A crash comes first: whatever clients saw afterwards may be only its consequence.
      const crash = deathsOf(history).find(({ of }) => of === 'bug')?.event;
      if (crash !== undefined) return { detectedBy: 'crash', because: `${crash.node} crashed: ${crash.name}` };
      for (const verdict of failed) {
        const checker = checkerOf.get(verdict);
        // The availability check that every run has is not observed.
        const visible = checker === undefined ? servingAnomalies(verdict, history) : visibleAnomalies(checker, history);
        const found = anomaliesOf(verdict).find((name) => visible.includes(name) && !artifacts.includes(name));
        if (found !== undefined) return { detectedBy: 'client-checker', because: found };
      }
      return { detectedBy: 'white-box', because: failed.flatMap(anomaliesOf)[0] ?? '' };
    },
  };
}

/** The distinct anomalies of a verdict, each as `checker: anomaly`. */
function anomaliesOf({ checker, valid, anomalies }: Verdict): string[] {
  if (valid !== 'invalid') return [];
  return anomalies.length === 0 ? [checker] : [...new Set(anomalies.map(({ name }) => `${checker}: ${name}`))];
}

/** The availability check reads only operations and faults, except that nodes report their own background work. */
function servingAnomalies(verdict: Verdict, { events }: History): string[] {
  const isActionStuck = events.some(({ name, data }) => name === noRecoveryNote && 'action' in (data as NoRecovery));
  return anomaliesOf(verdict).filter((anomaly) => isActionStuck || !anomaly.endsWith(noRecoveryNote));
}

/** What a checker reports from the operations, the faults, and the times at which nodes started, stopped and stalled. */
function visibleAnomalies(checker: Checker, history: History): string[] {
  const events = history.events.filter(({ kind, name }) => kind !== 'note' || name === stallNote);
  try {
    return anomaliesOf(checker.check({ ...history, events, observations: [], messages: [] }));
  } catch {
    // The checker cannot work without internal state.
    return [];
  }
}
