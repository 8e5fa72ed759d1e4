/**
 * Whether the clients got anywhere: a run in which an action never succeeded proves nothing about it, however flawless
 * its history. As `stats` of Jepsen, but it says `unknown`, since nothing was broken that was promised.
 */
import type { Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'answered';

/** @param spare actions that a target may lack: where one is refused as `not-supported`, and never ok, the others are judged */
export const answered = ({ spare = [] }: { readonly spare?: readonly string[] } = {}): Checker => ({
  name,
  check({ operations }) {
    const actions = [...new Set(operations.map(({ action }) => action))];
    const counted = actions.map((action) => {
      const all = operations.filter((operation) => operation.action === action);
      const ok = all.filter(({ completion }) => completion.type === 'ok').length;
      const refusal = all.find(({ completion }) => completion.type !== 'ok')?.completion;
      return {
        action,
        all: all.length,
        ok,
        error: refusal === undefined || refusal.type === 'ok' ? '' : refusal.error,
        isLacking: spare.includes(action) && all.some(isUnsupported),
      };
    });
    const text = counted.map(({ action, all, ok }) => `${action} ${ok} of ${all}`).join(', ');
    const never = counted.filter(({ ok, isLacking }) => ok === 0 && !isLacking);
    if (operations.length === 0) return unknown(name, 'nothing was asked');
    if (never.length === 0) return valid(name, `ok: ${text}`);
    const which = never.map(({ action, error }) => `no \`${action}\` was ever ok (${error})`).join('; ');
    return unknown(name, `${which}. ok: ${text}`);
  },
});

const isUnsupported = ({ completion }: Operation): boolean =>
  completion.type === 'fail' && completion.error.startsWith('not-supported');
