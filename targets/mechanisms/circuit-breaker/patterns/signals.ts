/**
 * Alerts based on the nodes' metrics and inspections, as an operator would see them, never on client outcomes.
 *
 * `open-on-healthy` uses the dependencies' metrics rather than the breakers', because a breaker that counts 4xx
 * responses as failures reports a high failure rate itself.
 */
import { formatDuration, percent } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { History, Json, Nanos, NodeId, Observation } from '#harness/core/model/types';
import { defineSignal } from '#targets/catalogue/define';
import { field, numberField } from '../../parts/fields.ts';
import type { Settings } from '../settings.ts';
import { expectedSettings } from './calls-index.ts';

interface Circuit {
  readonly caller: NodeId;
  readonly circuit: string;
  readonly at: Nanos;
  readonly state: string;
  readonly period: number;
}

/** The observed states of each caller's circuits, as one list per circuit. */
function circuitsOf(history: History): readonly (readonly Circuit[])[] {
  const seen = new Map<string, Circuit[]>();
  for (const { at, node: caller, state } of history.observations) {
    const breakers = field(state, 'breakers');
    for (const [circuit, breaker] of Object.entries((breakers as { readonly [key: string]: Json } | null) ?? {})) {
      const id = `${caller} ${circuit}`;
      const list = seen.get(id) ?? [];
      seen.set(id, list);
      list.push({
        caller,
        circuit,
        at,
        state: String(field(breaker, 'state')),
        period: numberField(breaker, 'period', -1),
      });
    }
  }
  return [...seen.values()];
}

export const openOnHealthy = defineSignal({
  name: 'open-on-healthy',
  quote: 'A circuit opens although its dependency is healthy',
  fires(history) {
    const settings = expectedSettings(history);
    let first: { readonly at: Nanos; readonly because: string } | undefined;
    for (const circuits of circuitsOf(history)) {
      for (const [index, now] of circuits.entries()) {
        const before = circuits[index - 1];
        if (now.state === 'Closed' || before?.state !== 'Closed' || (first !== undefined && first.at <= now.at))
          continue;
        if (
          slownessOf(history, now.caller, before.at - milliseconds(settings.windowMs), now.at) >=
          settings.slowRateThreshold / 2
        ) {
          continue;
        }
        const instances = now.circuit === '*' ? dependenciesOf(history) : [now.circuit];
        for (const instance of instances) {
          const failures = failuresOf(history, instance, before.at - milliseconds(settings.windowMs), now.at);
          // Uses half the threshold, because observations are not aligned with the breaker's window.
          if (failures.requests < settings.minimumVolume / 4 || failures.share >= settings.failureRateThreshold / 2)
            continue;
          first = {
            at: now.at,
            because: `${now.caller} opened the circuit of ${instance}, which failed only ${percent(failures.share)} of ${failures.requests} requests`,
          };
        }
      }
    }
    return first;
  },
});

const dependenciesOf = (history: History): readonly NodeId[] => [
  ...new Set(history.observations.filter(({ state }) => field(state, 'role') === 'dependency').map(({ node }) => node)),
];

/**
 * The share of the caller's calls that were slow for any reason. That justifies opening even if the instance is
 * healthy.
 */
function slownessOf(history: History, caller: NodeId, from: Nanos, until: Nanos): number {
  const increase = increaseOf(history, caller, from, until);
  const made = increase('circuit_breaker_calls_total') - increase('circuit_breaker_rejected_calls_total');
  return made > 0 ? increase('circuit_breaker_slow_calls_total') / made : 0;
}

/** The instance's own counts, excluding bad requests. */
function failuresOf(history: History, instance: NodeId, from: Nanos, until: Nanos) {
  const increase = increaseOf(history, instance, from, until);
  const requests =
    increase('circuit_breaker_dependency_requests_total') - increase('circuit_breaker_dependency_bad_requests_total');
  const failed = Math.max(
    increase('circuit_breaker_dependency_errors_total'),
    increase('circuit_breaker_dependency_slow_requests_total'),
  );
  return { requests, share: requests > 0 ? failed / requests : 0 };
}

/** A counter's increase from the last observation before `from` to the first one after `until`. */
function increaseOf(history: History, node: NodeId, from: Nanos, until: Nanos): (name: string) => number {
  const observations = history.observations.filter((sample) => sample.node === node);
  const before = observations.findLast(({ at }) => at <= from);
  const after = observations.find(({ at }) => at >= until) ?? observations.at(-1);
  return (name) => metric(after, name) - metric(before, name);
}

const metric = (observation: Observation | undefined, name: string): number => observation?.metrics[name] ?? 0;

export const neverTried = defineSignal({
  name: 'never-tried',
  quote: 'A circuit stays open well past its reset timeout',
  fires(history) {
    const { resetMs }: Settings = expectedSettings(history);
    let first: { readonly at: Nanos; readonly because: string } | undefined;
    for (const circuits of circuitsOf(history)) {
      let since: Circuit | undefined;
      for (const now of circuits) {
        if (now.state !== 'Open' || since?.period !== now.period) since = now.state === 'Open' ? now : undefined;
        if (since === undefined || now.at - since.at <= milliseconds(2 * resetMs)) continue;
        if (first !== undefined && first.at <= now.at) continue;
        const because = `${now.caller}'s circuit of ${now.circuit} has been Open without a trial for ${formatDuration(now.at - since.at)} (reset timeout: ${resetMs} ms)`;
        first = { at: now.at, because };
      }
    }
    return first;
  },
});

export const crowdedTrial = defineSignal({
  name: 'crowded-trial',
  quote: 'A half-open circuit admits too many trial calls',
  fires(history) {
    const { trialCalls } = expectedSettings(history);
    const sample = history.observations.find(
      (observation) =>
        metric(observation, 'circuit_breaker_trial_calls_total') >
        trialCalls * metric(observation, 'circuit_breaker_half_opened_total'),
    );
    if (sample === undefined) return undefined;
    const calls = metric(sample, 'circuit_breaker_trial_calls_total');
    const periods = metric(sample, 'circuit_breaker_half_opened_total');
    return {
      at: sample.at,
      because: `${sample.node} made ${calls} trial calls in ${periods} HalfOpen periods (limit: ${trialCalls} each)`,
    };
  },
});
