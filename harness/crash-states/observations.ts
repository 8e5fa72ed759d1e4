/** Keeps the wrong answers and the hook calls of all sessions, so that none is lost when its session is discarded. */

import { counted, formatCount } from '../core/measure/format.ts';
import type { Completion } from '../core/model/types.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import type { Concern } from '../core/test/decide.ts';

interface HookCalls {
  count: number;
  readonly errors: string[];
}

export class Observations {
  readonly #anomalies = new Map<string, Anomaly>();
  readonly #hooks = new Map<string, HookCalls>();

  addAnomaly(anomaly: Anomaly): void {
    if (!this.#anomalies.has(anomaly.name)) this.#anomalies.set(anomaly.name, anomaly);
  }

  /** Returns the first anomaly of each name since the last call. The caller must account for them. */
  takeAnomalies(): Anomaly[] {
    const anomalies = [...this.#anomalies.values()];
    this.#anomalies.clear();
    return anomalies;
  }

  /** Counts a call that no fault has disturbed. */
  addHookCall(action: string, completion: Completion): void {
    const calls = this.#hooks.get(action) ?? { count: 0, errors: [] };
    calls.count++;
    if (completion.type !== 'ok') calls.errors.push(completion.error);
    this.#hooks.set(action, calls);
  }

  /** Whether the action is a hook whose every call has failed. */
  hasNeverSucceeded(action: string): boolean {
    const calls = this.#hooks.get(action);
    return calls !== undefined && calls.errors.length === calls.count;
  }

  failedHooks(): Concern[] {
    return [...this.#hooks].flatMap(([action, { count, errors }]): Concern[] => {
      if (errors.length === 0) return [];
      const kind = this.hasNeverSucceeded(action) ? 'failed-hook' : 'not-tried';
      const outcome = this.hasNeverSucceeded(action)
        ? 'never succeeded'
        : `failed in ${formatCount(errors.length)} of ${counted(count, 'call')}`;
      return [{ kind, because: `The hook \`${action}\` ${outcome} (${errors[0]})` }];
    });
  }
}

/** Returns the concern about an anomaly that is part of no finding. */
export const unreported = (kind: 'wrong-answer' | 'suspicion', { because }: Anomaly): Concern => ({
  kind,
  because: `Seen, but not confirmed as a finding: ${because.replace(/\.$/, '')}`,
});
