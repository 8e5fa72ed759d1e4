/**
 * A celebrity does not slow others down: requests for all keys but the most wanted one are answered in time, from a moment on at which the
 * hot partition has been split. Faults slow everybody down, and are left out.
 */
import { rates } from '../../../../checkers/traffic/rates.ts';
import { isDisturbed } from '../../../../harness/core/measure/series.ts';
import type { History, Operation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';

export interface BystandersOptions {
  readonly withinMs: number;
  readonly fromMs: number;
  readonly atLeast: number;
}

export const bystanders = ({ withinMs, fromMs, atLeast }: BystandersOptions): Checker =>
  rates({
    name: 'bystanders',
    anomaly: 'slowed-by-celebrity',
    events: 'requests for other keys answered in time',
    because: 'though only one key was hot',
    claim: { atLeast },
    alpha: 1e-6,
    optional: true,
    samples(history) {
      const late = fromMs * 1e6;
      const hot = hottestOf(history);
      const asked = history.operations.filter(
        ({ key, calledAt, returnedAt = history.endedAt, phase }) =>
          key !== hot &&
          calledAt >= late &&
          phase !== 'final' &&
          !isDisturbed(history, { from: calledAt, to: returnedAt }, { after: 2_000_000_000 }),
      );
      if (asked.length === 0) return [];
      const slow = asked.filter(
        ({ completion, calledAt, returnedAt = history.endedAt }) =>
          isRefused(completion) || returnedAt - calledAt > withinMs * 1e6,
      );
      return [
        {
          what: `From ${fromMs} ms on, with ${hot} as the celebrity`,
          ...{ events: asked.length - slow.length, trials: asked.length, at: late },
          operations: slow.slice(0, 5).map(({ index }) => index),
        },
      ];
    },
  });

const isRefused = (completion: Operation['completion']): boolean =>
  completion.type !== 'ok' && completion.error !== 'precondition';

/** The key that was asked for most. */
export function hottestOf({ operations }: History): string | undefined {
  const counts = new Map<string, number>();
  for (const { key = '' } of operations) counts.set(key, (counts.get(key) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}
